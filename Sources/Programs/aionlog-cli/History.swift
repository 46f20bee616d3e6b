import AionCatalog
import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct History: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "history",
    abstract: "Show every change to one shard, table, node, database, role, policy, key or prefix.",
    discussion: """
      The output begins with the oldest state in the directory. It includes rejected commands, and \
      who made each change and why, if the log says so. A time is in UTC, unless it has an offset \
      such as +01:00. --author must match a whole name, so billing does not match billing-eu.

      For a key it shows the value before and after; text has the first KiB. An addition shows the \
      new value, an expiry shows as expired, and renewals are left out. The deletion of a prefix, \
      or the drop of a database, has a line for each key that it took. With --prefix it has a line \
      for each change of each key, and neither the oldest state nor rejected commands. At a \
      terminal it shows a key of several parts as link/17 › R&D. A pipe gets keys as they are \
      stored, which is the form that commands take.

      --summary prints one line for the changes of one kind that an author has made for one \
      reason, and under it the command that undoes just those entries; in JSON that is the field \
      undo. So that a mistake stands apart from good writes, a new line also begins after a pause \
      of over a minute, where the number of changes in ten seconds rises or falls fivefold and by \
      at least 20, and where one folder has over three quarters of the changes for a while. A \
      folder is a prefix that ends in a slash or a colon. If more than 16 folders stand out in \
      turn, they share a line.

      For a database it also shows which policy it has. For a table it shows names, ranges, policy \
      and definition; for a shard, replicas, epoch, seals and other steps; for a node, its \
      attributes. A name means every database or table that has had it, as far back as the \
      directory reaches. Give a table by its id if a name has a dot.

      Entries at the end of the log that are not known to be committed are included and marked; in \
      JSON they lack "committed":true. At corruption, the history continues with the next \
      snapshot, shows the skipped entries as one change (skippedFrom), and exits with 2.

      Examples:
        aionlog history /var/lib/aion shard sales/16384/7
        aionlog history /var/lib/aion table sales.orders
        aionlog history /var/lib/aion database sales --json
        aionlog history /var/lib/aion metadata tenant/acme
        aionlog history /var/lib/aion metadata --prefix tenant/ --since 2h --summary

      Exit codes: 0 success; 2 nothing was found, or the directory is corrupt; 64 the command line \
      is wrong.
      """)

  enum Kind: ExpressibleByArgument, CaseIterable, CustomStringConvertible {
    case shard, table, node, database, metadata
    case named(any NamedRecord.Type)

    static var allCases: [Kind] {
      [.shard, .table, .node, .database, .metadata]
        + ClusterSnapshot.recordKinds.compactMap { $0 as? any NamedRecord.Type }.map { .named($0) }
    }

    init?(argument: String) {
      guard let kind = Self.allCases.first(where: { "\($0)" == argument }) else { return nil }
      self = kind
    }

    var description: String {
      switch self {
      case .shard: "shard"
      case .table: "table"
      case .node: "node"
      case .database: "database"
      case .metadata: "metadata"
      case .named(let type): type.kind.name
      }
    }
  }

  @Argument(help: "The data directory.")
  var directory: String

  @Argument(help: "The kind of object: shard, table, node, database, role, policy or metadata.")
  var kind: Kind

  @Argument(
    help: """
      The name. For a table: database.table or database/relation. For a shard: its table, a slash \
      and its number. For a database, the id also works. For metadata: the key, in which \\xNN \
      stands for any byte.
      """)
  var name: String

  @Flag(help: "For metadata: all keys that begin with the name.")
  var prefix = false

  @Option(
    name: [.long, .customLong("from")],
    help: "The first entry: an index, a time such as 2026-03-01T12:30 in UTC, or 10m, 2h, 3d ago.")
  var since: When?

  @Option(name: [.long, .customLong("to")], help: "The last entry: an index or a time.")
  var until: When?

  @Option(help: "Only changes of the author with this whole name, role, credential or address.")
  var author: String?

  @Flag(help: "For metadata: a line for each burst of like changes, with its undo command.")
  var summary = false

  @Option(help: "For metadata: the name or id of its database. (default: the cluster)")
  var database: String?

  @OptionGroup var format: Format

  func validate() throws {
    let ofKeys = [("--database", database != nil), ("--prefix", prefix), ("--summary", summary)]
    if "\(kind)" != "metadata", let (option, _) = ofKeys.first(where: \.1) {
      throw ValidationError("\(option) is for metadata")
    }
    if let complaint = selection.complaint { throw ValidationError(complaint) }
    switch kind {
    case .shard:
      guard ShardSubject(name) != nil else {
        throw ValidationError("'\(name)' is no shard: \(ShardSubject.advice)")
      }
    case .table:
      guard TableSubject(name) != nil else {
        throw ValidationError("'\(name)' is no table: \(TableSubject.advice)")
      }
    case .node:
      do throws(ClusterError) { _ = try NodeID(name) } catch {
        throw ValidationError(error.message)
      }
    case .metadata:
      guard [UInt8](escaped: name) != nil else {
        throw ValidationError(#"in a key, write a backslash as \\, and a byte as \xNN"#)
      }
    case .database, .named: break
    }
  }

  private var selection: ChangeSelection {
    ChangeSelection(from: since?.moment, through: until?.moment, by: author)
  }

  func run() throws {
    try reportingFaults {
      let data = try DataDirectory.withEntries(at: directory)
      if case .metadata = kind { return try printKeys(in: data) }
      return try printObjects(in: data)
    }
  }

  private func printObjects(in data: DataDirectory) throws -> Verdict {
    var (selection, isFound) = (selection, false)
    var output = Output()
    let history = try ObjectHistory(of: objects(in: data), in: data) { event in
      isFound = true
      if selection.accepts(event) { output.line(line(of: event)) }
    }
    output.flush()
    let verdict = verdict(history.remarks, history.missingEnd, isDamaged: history.isDamaged)
    return isFound ? verdict : nothing("\(kind)", from: history.start, to: history.end)
  }

  private func printKeys(in data: DataDirectory) throws -> Verdict {
    let ranges = try (database.map { try ids(of: $0, in: data) } ?? [.cluster]).map {
      let key = MetadataKey(database: $0, bytes: try KeySelection.bytes(of: name))
      return prefix ? MetadataRange(under: key) : MetadataRange(only: key)
    }
    var options = KeyHistory.Options()
    options.skipsDamage = true
    options.includesUndecided = true
    var history = try KeyHistory(of: ranges, in: data, selection, options)
    let exists = ranges.contains { !history.state.metadataRecords.elements(in: $0).isEmpty }
    let isChanged = try printChanges(of: ranges, in: &history, from: data)
    let reach = history.isCutShort ? ["the history is shorter; \(history.reach)"] : []
    let verdict = verdict(reach + history.remarks, history.missingEnd, isDamaged: history.isDamaged)
    guard !exists, !isChanged else { return verdict }
    let subject = prefix ? "change of metadata under" : "metadata"
    let missing = nothing(subject, from: history.start, to: history.state.applied)
    // A key may well exist that has no selected change.
    return since == nil && until == nil && author == nil ? missing : verdict
  }

  /// - Returns: Whether there were any.
  private func printChanges(
    of ranges: [MetadataRange], in history: inout KeyHistory, from data: DataDirectory
  ) throws -> Bool {
    var output = Output()
    if !prefix, !summary, since == nil, author == nil {
      for event in history.oldestEvents(in: ranges) { output.line(line(of: event)) }
    }
    var (bursts, isFound) = (ChangeBursts(), false)
    while let step = try history.next() {
      guard step.refusal == nil || !prefix else { continue }
      isFound = true
      guard !summary else {
        bursts.add(step)
        continue
      }
      for event in history.events(of: step) { output.line(line(of: event)) }
    }
    let keys = try KeySelection.bytes(of: name).shellArgument + (prefix ? "" : " --exact")
    let log = (data.isEmbedded ? "--directory " : "--log ") + shellWord(directory)
    for burst in bursts.bursts {
      let undo = burst.undo(of: keys, from: log)
      guard !format.isJSON else {
        output.line(burst.fields(undo: undo).description)
        continue
      }
      output.line(burst.words)
      if let undo { output.line("  \(undo)") }
    }
    return isFound
  }

  private func line(of event: ObjectEvent) -> String {
    guard !format.isJSON else { return event.fields.description }
    return event.words(for: .ofOutput, isBrief: prefix).wrapped(to: StandardOutput.width)
  }

  private func verdict(_ remarks: [String], _ end: MissingEnd?, isDamaged: Bool) -> Verdict {
    for remark in remarks { StandardError.print("aionlog: \(remark)") }
    let verdict = report([end])
    return isDamaged ? .damaged : verdict
  }

  private func nothing(_ subject: String, from start: LogIndex, to end: LogIndex) -> Verdict {
    StandardError.print("aionlog: no \(subject) \(quoted(name)) from entry \(start) to \(end)")
    return .damaged
  }

  private func objects(in data: DataDirectory) throws -> [CatalogObject] {
    switch kind {
    case .shard:
      return ShardSubject(name)?.keys(in: data).flatMap { [.shard($0), .leadership($0)] } ?? []
    case .table: return TableSubject(name)?.keys(in: data).map { .table($0) } ?? []
    case .node: return [.attributes(try NodeID(name)), .node(try NodeID(name))]
    case .named(let type): return [.named(type, name)]
    case .database: return try ids(of: name, in: data).flatMap { [.attachment($0), .database($0)] }
    case .metadata: return []
    }
  }

  private func ids(of database: String, in data: DataDirectory) throws -> [DatabaseID] {
    try DatabaseNames.ids(of: DatabaseArgument(database), in: data)
  }
}
