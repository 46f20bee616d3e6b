// Names of earlier releases, for programs that use them.

public import AionModel

extension NodeOptions {
  @available(*, deprecated, renamed: "snapshotChunk")
  public var snapshotPiece: ByteCount {
    get { snapshotChunk }
    set { snapshotChunk = newValue }
  }

  @available(*, deprecated, renamed: "snapshotTimeout")
  public var snapshotPatience: Int {
    get { snapshotTimeout }
    set { snapshotTimeout = newValue }
  }
}
