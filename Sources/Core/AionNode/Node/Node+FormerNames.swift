// Names of earlier releases, for programs that use them.

public import AionLog
public import AionModel
public import AionRaft

extension Node where Directory: LogDirectory {
  @available(*, deprecated, renamed: "instance")
  public var life: MemberInstance { instance }

  @available(*, deprecated, renamed: "instances")
  public var lives: [MemberInstance] { instances }
}

extension Introduction {
  @available(*, deprecated, renamed: "instances")
  public var lives: [MemberInstance] {
    get { instances }
    set { instances = newValue }
  }

  @available(*, deprecated, renamed: "init(instances:wantsAnswer:)")
  public init(lives: [MemberInstance], wantsAnswer: Bool) {
    self.init(instances: lives, wantsAnswer: wantsAnswer)
  }
}

extension SnapshotOffer {
  @available(*, deprecated, renamed: "instances")
  public var lives: [MemberInstance] {
    get { instances }
    set { instances = newValue }
  }

  @available(
    *, deprecated, renamed: "init(file:term:metadata:instances:contacts:lastMember:)"
  )
  public init(
    file: SnapshotFileID, term: Term, metadata: SnapshotMetadata, lives: [MemberInstance],
    contacts: [GroupRecord.Contact] = [], lastMember: ReplicaID = 0
  ) {
    self.init(
      file: file, term: term, metadata: metadata, instances: lives, contacts: contacts,
      lastMember: lastMember)
  }
}
