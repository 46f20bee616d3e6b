import AionInspection
import AionLog
import AionModel
import AionPlane
import AionRPC
import AionText
import ArgumentParser

extension Metadata {
  struct Undo: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "undo",
      abstract: "Take back changes of the keys under a prefix, and spare all newer work.",
      discussion: """
        It reads the old values from the log, shows its plan, and asks. It restores the keys that \
        were deleted or changed, deletes those that were created, and subtracts what was added to \
        a counter. aionlog history --summary prints an undo for each of its lines. An undo does \
        not bring back a dropped database; use databases undrop for that.

        The options select whole log entries, so a transaction is taken back as a whole. Give \
        --from and --to, which both belong to the range, or --author, or all three. The undo fails \
        if the options select nothing, if the history begins after --from, or if --log names the \
        log of another cluster or one that lags behind.

        The plan skips a key for these reasons:

          written since: it was put or deleted after the mistake, even if it has its
            old value again, or has expired. A write that was undone does not count.
          held: it is a lock, or is kept by renewals, and would have no owner.
          overdue: it is gone, and its old deadline has passed too, by the clock of
            this machine.
          out of bounds: it is a counter that would pass the atLeast or atMost of a
            later addition.
          transaction skipped: it is a counter, and all other keys of the
            transactions that added to it are skipped.

        If only a part of a transaction can be taken back, the undo names its entry, and writes \
        nothing without --partial. That happens if one of its keys is skipped, or if it has also \
        written outside the prefix or changed the catalog.

        An earlier undo counts for all its keys or for none. If it has undone some of the selected \
        entries together with earlier ones, the undo names it, and writes nothing.

        An old value comes back with its old deadline, even one that has passed. The undo of an \
        addition removes the expiry that it set, unless a later addition has a TTL too. An expiry \
        belongs to the write that set it. So if a put had a wrong TTL and the key has \
        expired, the undo of that put restores the earlier value. If a wrong clock has expired \
        keys early, correct the clock, and undo those entries with --change expired.

        If a program writes one of the keys while you read the plan, the batch fails; run the \
        command again. Programs may go on adding to counters. The undo subtracts from a very busy \
        counter first, and then reads the changes before that. If one was no addition, it says so, \
        and the exit code is 5.

        A large undo takes several batches of up to 4 MiB and 8,192 keys. Transactions that share \
        keys go into one batch if they fit. If the undo stops halfway, the exit code is 5, and a \
        second run does the rest. The reason of each batch names the entries that it reverses, so \
        no entry is undone twice.

        Examples:
          aionctl metadata undo link/ --from 5012 --to 10031 --directory data
          aionctl metadata undo tenant/ --from 2h --author cleanup --log /var/lib/aiond
        """)

    @OptionGroup var bounds: Bounds
    @Flag(help: "Only the key that equals the prefix.") var exact = false
    @Option(
      name: [.long, .customLong("since")],
      help:
        "The first entry: an index, a time such as 2026-03-01T12:30 in UTC, or 10m, 2h, 3d ago.",
      transform: moment)
    var from: Moment?
    @Option(
      name: [.long, .customLong("until")],
      help: "The last entry: an index or a time. (default: the end)",
      transform: moment)
    var to: Moment?
    @Option(
      parsing: .unconditional,
      help: "Only entries of the author with this whole name, role, credential or address.")
    var author: String?
    @Option(parsing: .unconditional, help: "Only entries with this reason; '' for those without.")
    var reason: String?
    @Option(help: "Only entries that have made such a change.") var change: KeyEdit.Kind?
    @Option(
      parsing: .unconditional, help: "Only entries whose like changes are all under this prefix.")
    var under: String?
    @Option(
      parsing: .unconditional, help: "Not the entries that --under would select with this prefix.")
    var except: String?
    @Option(
      help: "The data directory of any member, for its log. The member may run.",
      completion: .directory)
    var log: String?
    @Flag(help: "Also take back only a part of a transaction.") var partial = false
    @Flag(help: "Print the whole plan, and change nothing.") var dryRun = false
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var writing: Writing
    @OptionGroup var place: Place
    @OptionGroup var store: KeyStore

    private func selection() throws -> ChangeSelection {
      var selection = ChangeSelection(from: from, through: to, by: author)
      (selection.reason, selection.change) = (reason, change)
      selection.under = try under.map([UInt8].init(argument:))
      selection.except = try except.map([UInt8].init(argument:))
      return selection
    }

    @Sendable private static func moment(_ text: String) throws -> Moment {
      guard let moment = Moment(text, now: .now) else {
        throw ValidationError("write an index, a time such as 2026-03-01T12:30, or one such as 10m")
      }
      return moment
    }

    func validate() throws {
      if author == nil, from == nil {
        throw ValidationError("give --from or --author; aionlog history shows both")
      }
      if let complaint = try selection().complaint { throw ValidationError(complaint) }
      guard (log == nil) != (store.directory == nil) else {
        throw ValidationError(
          "give --log with the data directory of a member, or --directory for an embedded store"
        )
      }
    }

    func run() async throws {
      let data = try await EmbeddedDirectory.reportingRefusals {
        try DataDirectory.withEntries(at: log ?? store.directory ?? "")
      }
      // The indexes of another cluster's log would mean other writes.
      let cluster = data.owner.cluster
      guard !dryRun else {
        return try await store.read(in: cluster) { _ = try await showPlan(from: data, on: $0) }
      }
      try await store.write(writing, in: cluster) { plane in
        let plan = try await showPlan(from: data, on: plane)
        guard !plan.writes.isEmpty else { return }
        try confirm(plan)
        try await carryOut(plan, on: plane)
        Message.print(
          "aionctl: took back the changes of \(counted(plan.writes.count, "key"))")
      }
    }

    private func showPlan(from data: DataDirectory, on plane: any Plane) async throws -> UndoPlan {
      let database = try await place.id(on: plane)
      var range = try bounds.range(in: database)
      if exact { range = range.through(try [UInt8](argument: bounds.prefix)) }
      let changes = try await changes(of: range, in: data, on: plane)
      guard let entries = changes.entries else {
        throw ClusterError.other(
          sqlState: "P0002",
          message:
            "the options select no change in the log, which ends with entry \(changes.end); "
            + "aionlog history --summary shows what it has")
      }
      let plan = try await UndoPlan(of: changes, on: plane)
      if let earlier = plan.doubtfulUndo { throw earlier.refusal }
      let isTable = store.printing.format == .table
      let report = UndoReport(plan: plan, isTable: isTable, isWhole: dryRun || !isTable)
      store.printing.print(report.sheet)
      for line in report.summary(of: entries, by: changes.authors) {
        Message.print("aionctl: \(line)")
      }
      return plan
    }

    /// A key that is absent has no index. So only the log can tell that it was put and deleted
    /// again after the mistake, and the log must have all that the group had when this command
    /// began.
    private func changes(
      of range: MetadataRange, in data: DataDirectory, on plane: any Plane
    ) async throws -> SelectedChanges {
      let newest = log == nil ? .zero : try await plane.ask(CheckedRead()).page.index
      let changes = try await EmbeddedDirectory.reportingRefusals {
        try SelectedChanges(
          of: range, in: DataDirectory.withEntries(at: data.path), selection(), now: plane.now)
      }
      guard changes.end < newest else { return changes }
      throw ClusterError.other(
        sqlState: "55000",
        message:
          "the log in \(data.path.shown) ends with entry \(changes.end), and the group is at "
          + "\(newest); run it again, or name the directory of the leader")
    }

    private func confirm(_ plan: UndoPlan) throws {
      guard plan.partial.isEmpty || partial else {
        for line in UndoReport(plan: plan, isTable: true, isWhole: false).adviceOnPartial {
          Message.print("aionctl: \(line)")
        }
        throw ExitCode(1)
      }
      guard !yes, !(Question.isPossible && Question.ask("Go on?")) else { return }
      Message.print(
        "aionctl: nothing was changed" + (Question.isPossible ? "" : "; to do this, add --yes"))
      throw ExitCode(1)
    }

    private func carryOut(_ plan: UndoPlan, on plane: any Plane) async throws {
      do {
        try await Metadata.reportingProgress {
          try await plan.write(to: plane, because: store.connection.because, progress: $0)
        }
      } catch let uncertain as UncertainSubtraction {
        let names = uncertain.counters.prefix(10).map(\.bytes.escaped).joined(separator: ", ")
        throw ExitCode.doneInPart(
          "entry \(uncertain.index) has subtracted from \(names), but not only additions may have "
            + "come before it, so a counter may be wrong. Check it with aionlog history; to take "
            + "that entry back, undo --from \(uncertain.index) --to \(uncertain.index)")
      } catch let refusal as ClusterError {
        switch refusal {
        case Refusals.changedSince, Refusals.conditionFailed, Refusals.boundPassed:
          throw ClusterError.other(
            sqlState: refusal.sqlState,
            message: "nothing was changed: \(refusal.message). Run it again for a new plan")
        default: throw refusal
        }
      }
    }
  }
}

extension KeyEdit.Kind: ExpressibleByArgument {}
