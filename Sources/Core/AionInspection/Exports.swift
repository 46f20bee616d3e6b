// So that `import AionInspection` is enough.

@_exported public import AionCluster
