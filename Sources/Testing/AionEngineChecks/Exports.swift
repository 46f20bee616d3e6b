// So that `import AionEngineChecks` is enough.

@_exported public import AionServer
