public import AionCluster

extension ServerConfiguration {
  /// The former name of `commitDelay`.
  @available(*, deprecated, renamed: "commitDelay")
  public var gathering: Duration {
    get { commitDelay }
    set { commitDelay = newValue }
  }

  /// The former name of `joinTimeout`.
  @available(*, deprecated, renamed: "joinTimeout")
  public var joinPatience: Duration {
    get { joinTimeout }
    set { joinTimeout = newValue }
  }
}

/// The former name of `MemberServer`.
@available(*, deprecated, renamed: "MemberServer")
public typealias ReplicaServer = MemberServer

extension MemberServer {
  /// The former name of `member`.
  @available(*, deprecated, renamed: "member")
  public var plane: ReplicatedControlPlane { member }
}
