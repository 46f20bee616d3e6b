import AionInspection
import AionMetadata
import AionModel
import AionPlane
import AionRPC
import ArgumentParser

extension Metadata {
  struct Delete: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "delete",
      abstract: "Remove a key with its value, or all keys under a prefix or in a range.",
      discussion: """
        --after and --before name a range, as for list: of all keys, or with --prefix of those \
        that begin with KEY. The bounds are complete keys, and are not deleted themselves. A bound \
        must not be empty, or outside the prefix.

        It says on standard error how many keys it has deleted, and which command brings them \
        back.
        """)

    @Argument(help: "The key.") var key: String?
    @Flag(help: "Remove all keys that begin with KEY, at once.") var prefix = false
    @Option(help: "Remove the keys above this one, at once.") var after: String?
    @Option(help: "Remove the keys below this one, at once.") var before: String?
    @Flag(help: "Remove a range in batches of 2,000 keys, as a large one under an index needs.")
    var inSteps = false
    @Flag(name: .shortAndLong, help: "Do not ask before a prefix or a range.") var yes = false
    @Option(help: "The index that the entry must have.") var expect: UInt64?
    @OptionGroup var conditions: Conditions
    @OptionGroup var writing: Writing
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    private var hasBounds: Bool { after != nil || before != nil }
    private var isOfOneKey: Bool { !prefix && !hasBounds }

    func validate() throws {
      if key == nil, prefix || !hasBounds {
        throw ValidationError("give a key, a prefix with --prefix, or --after or --before")
      }
      if key != nil, hasBounds, !prefix {
        throw ValidationError("add --prefix for a range under that prefix, or leave the key out")
      }
      if isOfOneKey, inSteps { throw ValidationError("--in-steps is for a prefix or a range") }
      if !isOfOneKey, expect != nil {
        throw ValidationError(
          "--expect is for one key; use \(hasBounds ? "--if-range" : "--if-prefix")")
      }
      // It is more likely an unset variable than a wish to delete all keys.
      if after == "" || before == "" {
        throw ValidationError("--after or --before is empty; give it a key, or leave it out")
      }
      let start = try [UInt8](argument: key ?? "")
      for bound in [after, before].compactMap(\.self)
      where try ![UInt8](argument: bound).starts(with: start) {
        throw ValidationError(
          "the bound \(bound.shown) is not under \(start.escaped); bounds are complete keys")
      }
      if hasBounds, try range(in: .cluster).isEmpty {
        throw ValidationError(
          "no key can be \(try words()); bounds are complete keys, and --after is the lower"
        )
      }
    }

    func run() async throws {
      let key = try [UInt8](argument: key ?? "")
      let report = try await store.write(writing) { plane in
        let database = try await place.id(on: plane)
        if self.key != nil {
          try MetadataKey(database: database, bytes: key).check(as: prefix ? "prefix" : "key")
        }
        let range = try range(in: database)
        if !isOfOneKey, !yes {
          let count = try await plane.ask(CountQuery(of: range))
          try Question.confirmDrop(of: "\(counted(count, "key")) \(try words())")
        }
        guard !inSteps else { return try await deleteInSteps(range, on: plane) }
        let count = isOfOneKey ? nil : await count(range, on: plane)
        let batch = try conditions.batch(of: command(for: key, range), in: database)
        let applied = try await plane.propose(batch)
        Printing.note(applied)
        guard applied.hasChanges else { return "there was no key \(try words())" }
        return "deleted \(amount(count, at: applied.index)) at entry \(applied.index). "
          + (try wayBack(in: database, of: applied.index...applied.index))
      }
      Message.print("aionctl: \(report)", hasConnection: true)
    }

    private func deleteInSteps(_ range: MetadataRange, on plane: any Plane) async throws -> String {
      var bar = ProgressBar()
      defer { bar.end() }
      let total = try await plane.ask(CountQuery(of: range))
      var (rest, count, entries) = (Optional(range), 0, ClosedRange<LogIndex>?.none)
      do {
        while let left = rest {
          let step = try await plane.firstDeletion(in: left)
          let applied = try await plane.propose(
            conditions.batch(of: step.command, in: range.database))
          if applied.hasChanges { entries = (entries?.lowerBound ?? applied.index)...applied.index }
          count += step.keys
          rest = step.rest
          bar.show(count, of: max(count, total), "keys are deleted")
        }
      } catch let refusal as ClusterError where entries != nil {
        throw ExitCode.doneInPart("after \(count) keys: \(refusal.forOperator); run it again")
      }
      guard let entries else { return "there was no key \(try words())" }
      return "deleted \(counted(count, "key")) in entries \(entries.lowerBound) to "
        + "\(entries.upperBound). " + (try wayBack(in: range.database, of: entries))
    }

    private func range(in database: DatabaseID) throws -> MetadataRange {
      try MetadataRange(under: MetadataKey(database: database, bytes: [UInt8](argument: key ?? "")))
        .after(after.map { try [UInt8](argument: $0) })
        .before(before.map { try [UInt8](argument: $0) })
    }

    /// The key, or a text such as `under log/ and below log/7`.
    private func words() throws -> String {
      try [(prefix ? "under " : "", key), ("above ", after), ("below ", before)]
        .compactMap { word, key in try key.map { word + (try [UInt8](argument: $0).escaped) } }
        .joined(separator: " and ")
    }

    private func command(for key: [UInt8], _ range: MetadataRange) -> Command {
      let database = range.database
      if hasBounds {
        return .deleteMetadataRange(from: range.start, before: range.end, in: database)
      }
      if prefix { return .deleteMetadataPrefix(key, in: database) }
      return .deleteMetadata(key, in: database, expecting: expect.map { LogIndex($0) })
    }

    /// The outcome of a deletion has no number, so the keys are counted just before.
    private func count(
      _ range: MetadataRange, on plane: any Plane
    ) async -> (keys: Int, index: LogIndex)? {
      var read = CheckedRead()
      read.subject = .counts([range])
      guard let answer = try? await plane.ask(read), let keys = answer.counts.first else {
        return nil
      }
      return (keys, answer.page.index)
    }

    private func amount(_ count: (keys: Int, index: LogIndex)?, at index: LogIndex) -> String {
      guard let count else { return isOfOneKey ? "1 key" : "the keys" }
      // The one entry between the two opens this program's session.
      return (index > count.index.next.next ? "about " : "") + counted(count.keys, "key")
    }

    private func wayBack(
      in database: DatabaseID, of entries: ClosedRange<LogIndex>
    ) throws -> String {
      let place = database.isCluster ? "" : " --database \(database.rawValue)"
      let keys = try [(" ", key), (" --after ", after), (" --before ", before)]
        .compactMap { option, key in
          try key.map { option + (try [UInt8](argument: $0).shellArgument) }
        }.joined()
      let undo =
        "aionctl metadata undo\(keys)\(isOfOneKey ? " --exact" : "")\(place) --from "
        + "\(entries.lowerBound) --to \(entries.upperBound) \(try store.repeated())"
      guard store.directory == nil else { return "To undo that:\n  \(undo)" }
      return "To undo that, with a member's data directory:\n  \(undo) --log DIR"
    }
  }
}
