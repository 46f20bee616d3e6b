import AionMetadata
package import AionModel
package import AionPlane
import AionText

/// The writes that store an `ExportFile`. Making the plan changes nothing.
///
/// It skips the keys that have their value already, so a second run after an interruption writes
/// only the rest.
package struct KeyImport {
  package struct Options {
    /// What to do with a key that has another value.
    package enum Conflict { case fail, keep, replace }

    package var conflict = Conflict.fail
    /// Whether to write all keys without an expiry, also the overdue ones.
    package var dropsExpiry = false

    package init() {}
  }

  /// What it leaves out or raises, a sentence each.
  package private(set) var remarks: [String] = []
  /// The number of keys whose deadlines have passed.
  package private(set) var overdue = 0
  private let database: DatabaseID
  private let options: Options
  private var sequences = SequenceRaise()
  /// The indexes of the file that it builds.
  private var newIndexes: [IndexDefinition] = []
  /// By how much the rows of all indexes grow.
  private var growthOfIndexes = 0
  private var lines: [MetadataLine] = []
  /// By the place in `lines`.
  private var present: [Int: MetadataEntry] = [:]
  /// The places of the lines to write.
  private var chosen: [Int] = []

  package var written: Int { chosen.count }
  package var unchanged: Int { lines.count - chosen.count }
  package var writesExpiries: Bool { chosen.contains { lines[$0].expiry != nil } }

  /// - Throws: `Refusals.invalidArgument` for a conflict that the options do not resolve.
  package init(
    _ file: ExportFile, into database: DatabaseID, on plane: any CommandProposer,
    _ options: Options = Options()
  ) async throws(ClusterError) {
    self.database = database
    self.options = options
    takeCurrentLines(of: file, at: plane.now)
    present = try await plane.entries(at: lines.map(\.key), in: database)
    try chooseLines()
    try await planIndexes(of: file, on: plane)
    guard !file.sequences.isEmpty else { return }
    let reached = try await plane.ask(SequenceQuery())
    sequences = SequenceRaise(
      to: file.sequences, from: reached, at: try await plane.ask(CheckedRead()).page.index)
    if let remark = sequences.remark { remarks.append(remark) }
  }

  /// - Throws: The store's error if nothing was written, else `PartialWrite`.
  nonisolated(nonsending) package func write(
    to plane: any CommandProposer, progress: WriteProgress = { _, _ in }
  ) async throws {
    let write = { @Sendable [lines, present, chosen] (number: Int) in
      let place = chosen[number]
      return CheckedWrite(key: lines[place].key, line: lines[place], over: present[place])
    }
    let sizes = chosen.indices.map { write($0).size }
    let batches = WriteSize.batches(of: sizes)
    let growth = sizes.reduce(growthOfIndexes) { $0 + $1.growth }
    if !newIndexes.isEmpty { try await plane.requireRoom(for: growth) }
    // They come before the keys, because a second run would find their prefixes not empty.
    for index in newIndexes { try await plane.build(index, allowsAnyPrefix: true) }
    do { try await sequences.carryOut(on: plane) } catch {
      throw ClusterError.other(
        sqlState: error.sqlState,
        message:
          "no key was written, because a sequence cannot be raised: \(error.message). If the keys "
          + "use none of its numbers, remove its line from the file")
    }
    try await plane.writeBatches(ofCounts: batches.map(\.count), growth: growth, progress: progress)
    { [database] in
      batches[$0].map { write($0).command(in: database) }
    } send: { _, commands in
      _ = try await plane.propose(CommandBatch(commands))
    }
  }

  /// An index over keys that the store has already might reject the writes of their programs. So it
  /// builds only an index whose prefix is empty.
  private mutating func planIndexes(
    of file: ExportFile, on plane: any CommandProposer
  ) async throws(ClusterError) {
    guard database.isCluster else {
      guard let index = file.indexes.first else { return }
      return remarks.append("leaving out the \(index.words), because a database has no indexes")
    }
    var existing: [IndexRecord] = []
    do { existing = try await plane.ask(IndexesQuery(under: [])) } catch {
      guard error.isForbidden else { throw error }
    }
    for index in file.indexes
    where !existing.contains(where: { $0.definition == index && $0.isBuilt }) {
      let count: Int?
      do { count = try await plane.ask(CountQuery(of: MetadataRange(under: index.prefix))) } catch {
        guard error.isForbidden else { throw error }
        count = nil
      }
      if count == 0 {
        newIndexes.append(index)
        remarks.append("building the \(index.words)")
      } else {
        remarks.append(
          "warning: the file has the \(index.words), and its prefix is in use here; to build it: "
            + "aionctl metadata index create \(index.arguments)"
            + (index.prefix.bytes.endsInWord ? " --starting-with" : ""))
      }
    }
    for index in Set(existing.map(\.definition) + newIndexes).sorted(by: { $0.words < $1.words }) {
      for place in chosen where lines[place].key.starts(with: index.prefix.bytes) {
        let key = lines[place].key
        growthOfIndexes += try index.lengthOfRow(of: lines[place].value, at: key)
        growthOfIndexes -=
          present[place].flatMap { try? index.lengthOfRow(of: $0.value, at: key) } ?? 0
      }
    }
  }

  private mutating func takeCurrentLines(of file: ExportFile, at now: WallTime) {
    guard !options.dropsExpiry else {
      return lines = file.lines.map { MetadataLine(key: $0.key, value: $0.value, expiry: nil) }
    }
    func isOverdue(_ line: MetadataLine) -> Bool { line.expiry?.deadline.map { $0 <= now } == true }
    guard let first = file.lines.first(where: isOverdue) else { return lines = file.lines }
    lines = file.lines.filter { !isOverdue($0) }
    overdue = file.lines.count - lines.count
    remarks.append(
      "leaving out \(counted(overdue, "overdue key", "overdue keys")), such as "
        + "\(first.key.escaped); --drop-expiry writes all keys without an expiry")
  }

  /// A lock that came back would have no holder, and one that was replaced would end its job. A
  /// renewed key that became permanent would outlast its program.
  private mutating func chooseLines() throws(ClusterError) {
    let replaces = options.conflict == .replace
    var holds: [[UInt8]] = []
    var others: [[UInt8]] = []
    for (place, line) in lines.enumerated() {
      let entry = present[place]
      let value = entry?.value
      // Expiries are compared as a line has them, which is to the millisecond.
      if value == line.value, !replaces || entry?.expiry?.forCopy.json == line.expiry?.json {
        continue
      }
      let isLock = line.expiry?.needsRenewal == true && HoldOwner.isStored(as: line.value)
      let wouldStay = replaces && line.expiry == nil && entry?.expiry?.needsRenewal == true
      if isLock || wouldStay || entry?.expiry?.isHold == true {
        holds.append(line.key)
      } else if value == nil || replaces {
        chosen.append(place)
      } else {
        others.append(line.key)
      }
    }
    if let key = others.first, options.conflict == .fail {
      throw Refusals.invalidArgument(
        "the key \(key.escaped) has another value, so nothing was written; add --missing to keep "
          + "such values, or --replace to overwrite them")
    }
    for (keys, kind) in [(holds, "of locks or running programs"), (others, "with another value")] {
      guard let key = keys.first else { continue }
      remarks.append(
        "leaving out \(counted(keys.count, "key", "keys")) \(kind), such as \(key.escaped)")
    }
  }
}
