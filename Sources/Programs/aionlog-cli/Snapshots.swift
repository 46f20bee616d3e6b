import AionCatalog
import AionCluster
import AionInspection
import AionModel
import AionText
import ArgumentParser

struct Snapshots: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "snapshot", abstract: "List, check, print or compare snapshots.",
    subcommands: [List.self, Verify.self, Dump.self, Diff.self], defaultSubcommand: List.self)

  struct List: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the snapshots.",
      discussion: """
        Example: aionlog snapshot list /var/lib/aion

        Exit codes: 0 success; 2 an unreadable file; 64 the command line is wrong.
        """)

    @Argument(help: "The data directory.") var directory: String
    @OptionGroup var format: Format

    func run() throws {
      try reportingFaults {
        let overview = try Overview(of: try DataDirectory.withEntries(at: directory))
        var output = Output()
        if !format.isJSON, overview.snapshots.isEmpty { output.line("no snapshots") }
        for snapshot in overview.snapshots {
          if format.isJSON { try output.json(snapshot) } else { output.line(snapshot.words) }
        }
        return .clean
      }
    }
  }

  struct Verify: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "verify",
      abstract: "Check every byte of the snapshots.",
      discussion: """
        Example: aionlog snapshot verify /var/lib/aion

        Exit codes: 0 all are intact; 2 one is corrupt or unreadable; 64 the command line is wrong.
        """)

    @Argument(help: "The data directory.") var directory: String
    @OptionGroup var format: Format

    func run() throws {
      try reportingFaults {
        let proofs = try SnapshotProof.all(of: try DataDirectory.withEntries(at: directory))
        var output = Output()
        if !format.isJSON, proofs.isEmpty { output.line("no snapshots") }
        for proof in proofs { output.line(format.isJSON ? proof.fields.description : proof.words) }
        return proofs.allSatisfy(\.isWhole) ? .clean : .damaged
      }
    }
  }

  struct Dump: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "dump",
      abstract: "Print the records of a snapshot.",
      discussion: """
        Example: aionlog snapshot dump /var/lib/aion 120000 --json | grep '"record":"shard"'

        Exit codes: 0 success; 2 corruption, or no such snapshot; 64 the command line is wrong.
        """)

    @Argument(help: "The data directory.") var directory: String
    @Argument(help: "The index of the snapshot. Default: the newest one.") var index: UInt64?
    @OptionGroup var format: Format

    func run() throws {
      try reportingFaults {
        let data = try DataDirectory.withEntries(at: directory)
        var records = try SnapshotRecords(of: data, at: index.map { LogIndex($0) })
        var output = Output()
        try records.forEach { record in
          output.line(format.isJSON ? record.fields.description : record.words)
        }
        return .clean
      }
    }
  }

  struct Diff: ParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "diff",
      abstract: "Show the differences between two saved states.",
      discussion: """
        Each argument is a file from `aionctl snapshot save`, or a data directory. Of a directory, \
        the newest state is compared that is known to be committed.

        Example: aionlog snapshot diff /backup/monday /backup/tuesday

        Exit codes: 0 no difference; 1 a difference; 2 corruption; 64 the command line is wrong.
        """)

    @Argument(help: "The older state.") var before: String
    @Argument(help: "The newer state.") var after: String
    @OptionGroup var format: Format

    func run() throws {
      var count = 0
      try reportingFaults {
        let (old, new) = (try Self.state(in: before), try Self.state(in: after))
        var output = Output()
        if !format.isJSON { output.line("from \(old.words)\nto   \(new.words)") }
        old.snapshot.forEachChange(to: new.snapshot) { change in
          count += 1
          output.line(format.isJSON ? change.fields.description : change.words)
        }
        output.flush()
        return report([old.missingEnd, new.missingEnd])
      }
      if count > 0 { throw ExitCode(1) }
    }

    private static func state(in path: String) throws -> StateAtMoment {
      if let data = try? DataDirectory(path: path) { return try StateAtMoment(of: data, at: nil) }
      return try StateAtMoment(inBackup: path)
    }
  }
}
