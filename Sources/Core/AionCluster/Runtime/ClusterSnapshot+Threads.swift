package import AionCatalog
package import AionModel
package import AionNode

extension ClusterSnapshot {
  private struct DecodedChunk: Sendable {
    let bytes: [UInt8]
    let plain: PlainChunk?
    /// Serves a later chunk, because it knows the names of the nodes by now.
    let reader: ChunkReader
  }

  /// The chunks that are decoded at a time, each on a thread.
  private static var chunksInFlight: Int { 4 }

  /// Gives the state of `ClusterState.decode(at:next:)`. Other threads decode shards and keys,
  /// while this one reads the file and builds the trees. It blocks.
  package static func decodeOnThreads(
    at index: LogIndex, next: () throws(NodeFault) -> [UInt8]?
  ) throws(NodeFault) -> ClusterSnapshot {
    var decoder = SnapshotDecoder()
    var inFlight: [BlockedThread<DecodedChunk>] = []
    func appendOldest() throws(NodeFault) -> ChunkReader {
      let chunk = inFlight.removeFirst().wait()
      do { try decoder.read(chunk.bytes, as: chunk.plain) } catch {
        throw .undecodableSnapshot(at: index, error)
      }
      return chunk.reader
    }
    while let bytes = try next() {
      let reader = inFlight.count < chunksInFlight ? ChunkReader() : try appendOldest()
      inFlight.append(startDecoding(bytes, with: reader))
    }
    while !inFlight.isEmpty { _ = try appendOldest() }
    do { return try decoder.finish(appliedThrough: index) } catch {
      throw .undecodableSnapshot(at: index, error)
    }
  }

  private static func startDecoding(
    _ bytes: [UInt8], with reader: ChunkReader
  ) -> BlockedThread<DecodedChunk> {
    let caller = BlockedThread<DecodedChunk>()
    let decode: @Sendable () -> Void = {
      var reader = reader
      let plain = reader.read(bytes)
      caller.wake(with: DecodedChunk(bytes: bytes, plain: plain, reader: reader))
    }
    if !DedicatedThread.start(decode) { decode() }
    return caller
  }
}
