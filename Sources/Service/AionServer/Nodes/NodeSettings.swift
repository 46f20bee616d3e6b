import AionModel

/// The limits for node agents.
public struct NodeSettings: Sendable {
  /// The allowed range of a node's time to live when it registers.
  public var minimumTimeToLive = Duration.seconds(1)
  public var maximumTimeToLive = Duration.seconds(3_600)

  public init() {}

  func allows(_ timeToLive: TimeToLive) -> Bool {
    minimumTimeToLive <= timeToLive.duration && timeToLive.duration <= maximumTimeToLive
  }

  /// The allowed range, in words.
  var allowed: String {
    "this server allows \(Self.words(minimumTimeToLive)) to \(Self.words(maximumTimeToLive)); "
      + "ask for such a time, or set nodes.minimum_ttl and nodes.maximum_ttl"
  }

  /// The time between two checks for silent nodes. A silent node is marked down at most this long
  /// after its time to live has ended.
  var lookInterval: Duration { min(.milliseconds(250), minimumTimeToLive / 4) }

  private static func words(_ duration: Duration) -> String {
    TimeToLive(duration)?.description ?? "\(duration)"
  }
}
