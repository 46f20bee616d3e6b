/// The workloads that come with the simulator, by their names.
package enum BuiltInWorkload: String, Sendable, CaseIterable {
  case catalog, registers

  /// The workload for a seed, unless another one is requested.
  package init(for seed: UInt64) { self = seed.isMultiple(of: 3) ? .registers : .catalog }

  /// Runs a world with this workload. The call is here and not in the program, so that the compiler
  /// specialises the world for it.
  package func run(_ scenario: Scenario, listener: ((String) -> Void)? = nil) -> RunReport {
    switch self {
    case .catalog: World<CatalogWorkload>(scenario, listener: listener).run()
    case .registers: World<RegisterWorkload>(scenario, listener: listener).run()
    }
  }
}
