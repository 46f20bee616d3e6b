import AionInspection
import AionLog
import AionModel
import AionOutput
import AionPlane
import AionText
import ArgumentParser

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

struct Dump: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "dump",
    abstract: "Print the entries of the log: index, term, time and commands.",
    discussion: """
      The log has every proposed command, including the rejected ones. --outcomes shows the result \
      of each command. For that, aionlog applies the commands to the snapshot before them. Without \
      such a snapshot, or if entries are lost, the outcomes begin at the next snapshot, and a \
      remark names the index.

      If an entry has no time of its own, `>` and the time of the entry before it are printed. \
      Text shows only the length of a value or a definition, and JSON has its bytes, escaped. At a \
      terminal, each command of a long entry has its own line. Three marks can begin a line:

        overwritten: a later leader has put another entry in its place.
        proposed: the state before the entry is gone, so its outcome is unknown.
        not known to be committed: the log records a commit only with the next
          batch, so this entry at its end may well be committed.

      --database also finds the commands about the database's tables, shards and keys, and --shard \
      finds those from the createTable or split that made the shard to its drop. A command that \
      creates a table or a shard does not have the new id, which --outcomes prints. --table, \
      --shard and --node find that id by applying the log, so they miss such a command if no \
      snapshot before it is left. --node also finds commands that split or remove a replica on the \
      node without naming the node. Without --outcomes it knows only the placements in the \
      segments that it reads, and counts a rejected change as made, so it can miss such a command.

      To find drops, give each of these to --kind: dropKeeping, dropHidingKeys, dropIdleDatabase \
      and dropUnusedRole, which our tools and SQL use, and dropTable, dropDatabase and dropRole, \
      which a program may also use. --grep exits with 64 if its regular expression works on one \
      line for five seconds.

      With --json, each entry is one object with these fields:

        index, term, time, size: of the entry. With timeIsEarliest, it was written
          after that time.
        kind: command, configuration (a change of the members), empty (a leader's
          first entry) or undecodable (written by a newer release).
        commands: each has its kind and its fields, named as in the library, and
          result is its answer. A password's hash is always <redacted>.
        words: the sentence for people.
        committed, overwritten: left out if the files do not say.
        outcome, refusal: with --outcomes; done, unchanged or refused, and why.
        session, write: the client's session, and the number of the write in it.
          sessionText is the session as a string, for parsers that round numbers.
        author, cause: who proposed the entry (role, credential, address, name),
          and the reason; left out if the entry has none.
        databases: the names of the databases that commands give by id.

      Examples:
        aionlog dump /var/lib/aion --since 2h --database sales --outcomes
        aionlog dump /var/lib/aion --kind removeNode --kind expireNode --json
        aionlog dump /var/lib/aion --from 120000 --follow

      Exit codes: as for verify, for the part of the log that was read.
      """)

  @Argument(help: "The data directory.")
  var directory: String

  @Option(help: "The first index to print.")
  var from: UInt64 = 1

  @Option(help: "The last index to print.")
  var to: UInt64?

  @Option(
    help: "Only entries since this time: 2026-03-01T12:30 in UTC, or 90s, 10m, 2h, 3d ago.")
  var since: Instant?

  @Option(help: "Only entries up to this time.")
  var until: Instant?

  @Option(help: "Only entries of this kind. Can be given several times.")
  var kind: [Kind] = []

  @Option(help: "Only commands about this database, given by name or id.")
  var database: String?

  @Option(help: "Only commands about this node.")
  var node: String?

  @Option(help: "Only commands about this table or its shards, such as shop.orders or shop/16384.")
  var table: String?

  @Option(help: "Only commands about this shard, such as shop.orders/7 or shop/16384/7.")
  var shard: String?

  @Option(help: "Only commands about this role.")
  var role: String?

  @Option(help: "Only commands that name this policy.")
  var policy: String?

  @Option(help: "Only lines that contain this text or match this regular expression.")
  var grep: String?

  @Option(help: "Print at most this number of entries.")
  var limit: Int?

  @Option(
    help: "Only commands whose author matches: a part of the name, role, credential or address.")
  var author: String?

  @Flag(help: "Show whether each command was carried out or refused.")
  var outcomes = false

  @Flag(name: .shortAndLong, help: "Keep running, and print new entries as the server writes them.")
  var follow = false

  @OptionGroup var format: Format

  func validate() throws {
    if let to, from > to { throw ValidationError("--from \(from) is after --to \(to)") }
    if let limit, limit < 1 { throw ValidationError("--limit \(limit) is less than 1") }
    _ = try (pattern(), nodeID(), tableSubject(), shardSubject())
  }

  func run() throws {
    try reportingFaults {
      let data = try DataDirectory.withEntries(at: directory)
      var dump = try EntryDump(of: data, try options(for: data)) { StandardOutput.write($0) }
      defer {
        let damages = dump.damages.map { "\($0.place); entries may be missing there" }
        let leftovers = dump.leftovers.map { "\($0.place); a snapshot has the entries between" }
        for line in dump.remarks + leftovers + damages { StandardError.print("aionlog: \(line)") }
      }
      var tail: TornTail?
      if follow {
        try dump.follow {
          usleep(200_000)
          StandardOutput.endIfReaderIsGone()
          return true
        }
      } else {
        tail = try dump.run()
      }
      // The explanation of a torn tail says that the next start goes on, which it may not.
      if let words = dump.missingEnd?.words ?? tail?.explanation {
        StandardError.print("aionlog: \(words)")
      }
      guard dump.damages.isEmpty else { return .damaged }
      return dump.missingEnd?.verdict ?? (tail == nil ? .clean : .torn)
    }
  }

  private func options(for data: DataDirectory) throws -> EntryDump.Options {
    var options = EntryDump.Options()
    options.form = format.isJSON ? .json : .text
    options.reader = .ofOutput
    (options.from, options.to) = (LogIndex(from), LogIndex(to ?? .max))
    options.limit = limit ?? .max
    options.hasOutcomes = outcomes
    options.pattern = try pattern()
    options.pattern?.watch(seconds: 5) {
      StandardError.print(
        "aionlog: --grep has worked on one line for 5 seconds; write the expression without "
          + "repetitions of repetitions, such as (a*)*")
      _exit(ExitCode.validationFailure.rawValue)
    }
    options.filter.since = since?.time
    options.filter.until = until?.time
    options.filter.kinds = Set(kind.map(\.name))
    options.filter.node = try nodeID()
    if let subject = try shardSubject() {
      let shards = subject.keys(in: data)
      if shards.isEmpty { data.warnOfUnknown(subject.table) }
      options.filter.shards = shards
    }
    if let subject = try tableSubject() {
      options.filter.tables = subject.keys(in: data)
      if options.filter.tables == [] { data.warnOfUnknown(subject) }
    }
    (options.filter.role, options.filter.policy) = (role, policy)
    options.filter.author = author
    options.filter.database = try database.map { text in
      let argument = DatabaseArgument(text)
      let ids = try DatabaseNames.ids(of: argument, in: data)
      if ids.isEmpty { data.warnOfUnknown(database: text) }
      return .init(ids: Set(ids), name: ids == argument.id.map { [$0] } ? nil : argument.name)
    }
    return options
  }

  private func pattern() throws -> TextPattern? {
    do { return try grep.map { try TextPattern($0) } } catch {
      throw ValidationError("--grep \(grep ?? ""): \(error)")
    }
  }

  private func nodeID() throws -> NodeID? {
    do throws(ClusterError) {
      guard let node else { return nil }
      return try NodeID(node)
    } catch {
      throw ValidationError("--node: \(error.message)")
    }
  }

  private func shardSubject() throws -> ShardSubject? {
    guard let shard else { return nil }
    guard let subject = ShardSubject(shard) else {
      throw ValidationError("--shard \(shard): \(ShardSubject.advice)")
    }
    return subject
  }

  private func tableSubject() throws -> TableSubject? {
    guard let table else { return nil }
    guard let subject = TableSubject(table) else {
      throw ValidationError("--table \(table): \(TableSubject.advice)")
    }
    return subject
  }

  /// The name of a command, or of an entry without commands.
  struct Kind: ExpressibleByArgument {
    let name: String

    static let allValueStrings =
      Command.kinds.map(\.name) + ["configuration", "empty", "undecodable"]

    init?(argument: String) {
      guard
        let name = Self.allValueStrings.first(where: { $0.lowercased() == argument.lowercased() })
      else { return nil }
      self.name = name
    }
  }
}

/// A time as a person gives it.
struct Instant: ExpressibleByArgument {
  let time: WallTime

  init?(argument: String) {
    guard let time = WallTime(argument, now: .now) else { return nil }
    self.time = time
  }
}

extension DataDirectory {
  /// Otherwise the empty output would look as if nothing had been written.
  func warnOfUnknown(database name: String) {
    StandardError.print("aionlog: \(escaped(path)) tells of no database \(quoted(name))")
  }

  func warnOfUnknown(_ table: TableSubject) {
    guard let name = table.name else { return warnOfUnknown(database: table.database) }
    StandardError.print(
      "aionlog: \(escaped(path)) tells of no table \(quoted(name)) in a database "
        + quoted(table.database))
  }
}

extension TableSubject {
  static let advice = "write it as shop.orders, shop.schema.orders or shop/16384"
}

extension ShardSubject {
  static let advice = "write it as database/relation/number, shop/16384/7, or as shop.orders/7"
}
