import AionCatalog
import AionInspection
import AionLog
import AionModel
import AionNode
import AionRaft
import Foundation
import Testing

extension Workshop {
  /// Writes a batch for each number, which commits the entry before it.
  func writeEach(_ numbers: ClosedRange<UInt64>, named name: String = "node") throws {
    for number in numbers { try writeNodes(number...number, named: name, 1, commit: number - 1) }
  }

  func takeSnapshot(at index: LogIndex) throws {
    let log = try #require(log)
    let state = try StateAtMoment(of: try data(), at: .index(index)).snapshot
    let metadata = SnapshotMetadata(
      position: LogPosition(term: 1, index: index), membership: Membership(voters: [1]))
    try ClusterState.write(state, metadata, to: log.snapshots)
    try log.noteSnapshot(at: index)
  }

  /// A path that is removed with the directory, for a copy or a repaired directory.
  func place(_ name: String) -> String {
    others.append(path + "." + name)
    return path + "." + name
  }

  func copy(as name: String) throws -> String {
    let copy = place(name)
    try FileManager.default.copyItem(atPath: path, toPath: copy)
    return copy
  }

  /// Cuts the newest segment in the batch that begins with the entry `index`.
  ///
  /// - Parameter kept: The bytes of that batch that stay.
  func cut(at index: UInt64, keeping kept: Int = 0) throws {
    let batch = try #require(try batches().last { $0.first == index && $0.count > 0 })
    try Data(contentsOf: file(batch.file)).prefix(batch.offset + kept).write(to: file(batch.file))
  }

  /// The lines of a dump without its heading, and the dump after it has run.
  func dump(
    _ change: (inout EntryDump.Options) -> Void = { _ in }
  ) throws -> (lines: [String], dump: EntryDump) {
    var options = EntryDump.Options()
    change(&options)
    var bytes: [UInt8] = []
    var dump = try EntryDump(of: try data(), options) { bytes += $0 }
    _ = try dump.run()
    let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
    return (options.form == .text ? Array(lines.dropFirst()) : lines, dump)
  }
}
