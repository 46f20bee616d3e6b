import AionCluster
import AionLog
import AionModel
import AionRaft

/// The files of a data directory, one row each, whether intact or damaged.
package struct Listing: Encodable, Sendable {
  package var verdict: Verdict
  package var cluster: String
  package var replica: UInt64
  package var node: String
  package var segments: [Segment]
  package var snapshots: [Snapshot]
  package var faults: [String]

  package struct Segment: Encodable, Sendable {
    package var name: String
    package var state: LogExamination.Segment.State
    package var firstIndex: UInt64
    package var lastIndex: UInt64
    package var batches: Int
    package var entries: Int
    package var rawBytes: Int
    package var diskBytes: Int
    package var fileBytes: Int
    package var createdAt: String
  }

  package struct Snapshot: Encodable, Sendable {
    package var name: String
    /// `whole` or `damaged`.
    package var state: String
    package var index: UInt64
    package var term: UInt64
    package var catalogVersion: UInt64
    package var records: [String: Int]
    package var chunks: Int
    package var rawBytes: Int
    package var diskBytes: Int
    package var fileBytes: Int
    package var digest: String?
    package var createdAt: String
  }

  package init(_ examination: Examination, of data: DataDirectory) {
    verdict = examination.verdict
    cluster = data.owner.cluster.description
    replica = data.owner.replica.rawValue
    node = data.nodeName ?? ""
    segments = examination.log.segments.map { Segment($0) }
    snapshots = examination.snapshots.map { Snapshot($0) }
    faults = VerifyReport(examination, of: data).findings.map(\.message)
  }
}

extension Listing.Segment {
  fileprivate init(_ segment: LogExamination.Segment) {
    self.init(
      name: segment.name, state: segment.state, firstIndex: segment.firstIndex.rawValue,
      lastIndex: segment.lastIndex.rawValue, batches: segment.batches, entries: segment.entries,
      rawBytes: segment.rawBytes.bytes, diskBytes: segment.diskBytes.bytes,
      fileBytes: segment.fileBytes.bytes, createdAt: segment.createdAt.description)
  }
}

extension Listing.Snapshot {
  fileprivate init(_ snapshot: SnapshotProof) {
    let (description, footer) = (snapshot.description, snapshot.footer)
    self.init(
      name: "snapshots/" + SnapshotStore<ScratchDirectory>.fileName(snapshot.index),
      state: footer == nil ? "damaged" : "whole",
      index: snapshot.index.rawValue, term: description?.metadata.position.term.rawValue ?? 0,
      catalogVersion: description?.catalogVersion.rawValue ?? 0,
      records: Dictionary(
        (description?.counts ?? []).map { ($0.name, $0.count) }, uniquingKeysWith: +),
      chunks: footer?.chunks ?? 0, rawBytes: footer?.unpackedBytes.bytes ?? 0,
      diskBytes: footer?.frameBytes.bytes ?? 0, fileBytes: snapshot.fileBytes.bytes,
      digest: footer?.digest.description,
      createdAt: (description?.createdAt ?? .epoch).description)
  }
}
