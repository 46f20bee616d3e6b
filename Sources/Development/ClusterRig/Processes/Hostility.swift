/// Kinds of faults around a rig's processes that can be injected.
public struct Hostility: OptionSet, Sendable {
  public let rawValue: Int

  public init(rawValue: Int) { self.rawValue = rawValue }

  /// Connections to each member go through a proxy.
  public static let network = Hostility(rawValue: 1)
  /// A preloaded library intercepts each member's disk and wall clock. Linux only.
  public static let system = Hostility(rawValue: 2)
}
