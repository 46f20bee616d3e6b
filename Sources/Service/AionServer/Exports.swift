// The other modules that an application needs, so that `import AionServer` is enough.

@_exported public import AionCluster
@_exported public import AionRPC
@_exported public import Logging
