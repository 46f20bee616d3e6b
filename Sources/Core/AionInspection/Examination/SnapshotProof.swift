import AionCluster
package import AionLog
package import AionModel
import AionRaft
package import AionText
import Dispatch
import Synchronization

/// The result of reading a snapshot to its end.
package struct SnapshotProof: Sendable {
  package var index: LogIndex
  /// Nil if the snapshot is damaged, like `footer`.
  package var description: SnapshotDescription?
  package var footer: SnapshotFooter?
  package var damage: LogDamage?
  package var fileBytes = ByteCount.zero
  var isSpare = false

  package var isWhole: Bool { footer != nil }

  /// - Throws: `LogFault.file` if the system refuses to read.
  package static func all(of data: DataDirectory) throws(LogFault) -> [SnapshotProof] {
    guard let store = try data.snapshots() else { return [] }
    let indexes = try store.indexes()
    let none = Result<SnapshotProof?, LogFault>.success(nil)
    let results = Mutex(Array(repeating: none, count: indexes.count))
    DispatchQueue.concurrentPerform(iterations: indexes.count) { place in
      let result = Result { () throws(LogFault) in
        try SnapshotProof(at: indexes[place], in: store, of: data)
      }
      results.withLock { $0[place] = result }
    }
    var proofs: [SnapshotProof] = []
    for result in results.withLock({ $0 }) {
      if let proof = try result.get() { proofs.append(proof) }
    }
    return proofs
  }

  /// The last entry of the newest intact snapshot; nil if there is none. Older snapshots are not
  /// read.
  ///
  /// - Throws: `LogFault.file` if the system refuses to read.
  static func newestWhole(of data: DataDirectory) throws(LogFault) -> LogIndex? {
    guard let store = try data.snapshots() else { return nil }
    for index in try store.indexes().sorted(by: >) {
      if try SnapshotProof(at: index, in: store, of: data)?.isWhole == true { return index }
    }
    return nil
  }

  /// Nil if the snapshot has disappeared: a running server removes old ones.
  private init?(
    at index: LogIndex, in store: SnapshotStore<ScratchDirectory>, of data: DataDirectory
  ) throws(LogFault) {
    self.index = index
    do throws(LogFault) {
      var reader = try store.read(at: index)
      while try reader.proveNext() {}
      (description, footer) = (reader.description, reader.footer)
    } catch {
      if case .file(let cause) = error, cause.kind == .notFound { return nil }
      guard case .damaged(let damage) = error else { throw error }
      self.damage = damage
    }
    fileBytes = data.size(ofSnapshotAt: index)
  }

  /// Nil if the directory has no spare snapshot. Its index is zero if it is damaged.
  package init?(spareOf data: DataDirectory) throws(LogFault) {
    index = .zero
    isSpare = true
    do throws(LogFault) {
      guard var reader = try data.spare.read() else { return nil }
      while try reader.proveNext() {}
      index = reader.description.metadata.position.index
      description = reader.description
      footer = reader.footer
    } catch {
      guard case .damaged(let damage) = error else { throw error }
      self.damage = damage
    }
  }

  package var words: String {
    if let damage { return "damaged \(damage.place)" }
    return "whole   to entry \(index.words), \(footer?.records ?? 0) records, digest "
      + "\(footer?.digest.description ?? "")"
  }

  package var fields: JSONValue {
    var object = JSONValue.object([
      .init("index", .unsigned(index.rawValue)), .init("whole", .flag(isWhole)),
    ])
    object.add("digest", footer.map { .text($0.digest.description) })
    object.add("records", footer.map { .number(Int64($0.records)) })
    object.add("damage", damage.map { .text($0.place) })
    return object
  }
}
