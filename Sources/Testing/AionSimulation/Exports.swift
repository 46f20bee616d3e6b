// The other modules that a state machine and its workload need, so that `import AionSimulation` is
// enough.

@_exported public import AionHistory
@_exported public import AionLog
@_exported public import AionModel
@_exported public import AionNode
@_exported public import AionWire
