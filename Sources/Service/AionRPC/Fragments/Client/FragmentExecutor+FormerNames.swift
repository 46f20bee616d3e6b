public import AionModel

extension FragmentExecutor {
  /// The former name of `execute(on:_:options:eachChunk:)`.
  @_disfavoredOverload
  @available(*, deprecated, renamed: "execute(on:_:options:eachChunk:)")
  public func execute(
    on node: NodeID, _ plan: FragmentPlan, options: FragmentRuntimeOptions,
    eachPiece chunk: @escaping @Sendable ([UInt8]) async -> Bool
  ) async throws(ClusterError) {
    try await execute(on: node, plan, options: options, eachChunk: chunk)
  }
}
