/// The limits for node agents.
public struct NodeSettings: Sendable {
  /// The allowed range of a node's time to live when it registers.
  public var minimumTimeToLive = Duration.seconds(1)
  public var maximumTimeToLive = Duration.seconds(3_600)
  /// How long the nodes keep the rows after a `dropKeeping` that names no time.
  public var keepDropped = Duration.seconds(86_400)

  public init() {}

  /// The time between two checks for silent nodes. A silent node is marked down at most this long
  /// after its time to live has ended.
  var lookInterval: Duration { min(.milliseconds(250), minimumTimeToLive / 4) }

}
