// aion.v1.ExpiryRequest (Docs/schema/aion/v1/operation.proto)

package import AionModel
import AionPlane
package import AionWire

/// Has the leader delete the overdue keys of some ranges. Any member takes it.
///
/// A follower sends it when a read meets a passed deadline, and a client before it reads the whole
/// state. It deletes only what the leader would delete anyway, so a reader may send it.
package struct ExpiryRequest: FurtherRequest {
  package static var number: UInt32 { 20 }
  /// With so many of the longest bounds, a request stays well within a frame.
  private static var mostRanges: Int { 512 }

  /// None stands for all keys.
  private let ranges: [MetadataRange]

  package init(ranges: [MetadataRange] = []) {
    guard ranges.count > Self.mostRanges else {
      self.ranges = ranges
      return
    }
    let spans = Dictionary(ranges.map { ($0.database, $0) }) { $0.spanning($1) }
    self.ranges = spans.count > Self.mostRanges ? [] : spans.sorted { $0.key < $1.key }.map(\.value)
  }

  package var neededRole: ClientRole { .reader }
  package var mayBeRepeated: Bool { true }
  package var isUrgent: Bool { true }

  package func serve(
    by service: some ControlPlaneService, for client: ClientIdentity, through items: ItemStream
  ) async throws(ClusterError) -> OperationAnswer {
    let keys = ranges.isEmpty ? VisibleKeys.all : .spans(ranges.map(KeySpan.range))
    let state = try await service.snapshot(.linearizable)
    return .read(
      try await (service.expirer?.state(state, showing: keys) ?? state).answer(to: .versions))
  }

  package func encode(into writer: inout WireWriter) {
    writer.message(Self.number) { request in
      for range in ranges { request.message(1) { range.encode(into: &$0) } }
    }
  }

  package init(from reader: inout WireReader) throws(WireError) {
    let encoded = try MessageFields(reader).required(Self.number).messages(1)
    guard encoded.count <= Self.mostRanges else { throw reader.missing(Self.number) }
    ranges = try encoded.map { range throws(WireError) in try MetadataRange(MessageFields(range)) }
  }
}
