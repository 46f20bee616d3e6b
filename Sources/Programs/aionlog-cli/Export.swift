import AionCatalog
import AionInspection
import AionModel
import AionOutput
import AionText
import ArgumentParser

struct Export: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "export",
    abstract: "Print keys and values as they were, for aionctl metadata import.",
    discussion: """
      A line is a JSON object with the key, the value as text or else in base64, and any expiry. \
      The sequences and indexes come first, for the import. Without --database it prints \
      the keys of the cluster.

      For the keys of a database, give --database to both the export and the import. An export \
      without it says how many keys of databases it has left out.

      A key that was kept by renewals is imported with its TTL, and expires after that time. Below \
      feature level 7, an import of keys that expire needs --drop-expiry, and writes nothing \
      without it.

      Examples:
        aionlog export /var/lib/aion tenant/ --at 10m | aionctl metadata import - --missing
        aionlog export /backup/aion-2026-03-01 tenant/acme --exact

      Exit codes: as for state.
      """)

  @OptionGroup var selection: KeySelection

  @Flag(help: "Only the key that equals the prefix.")
  var exact = false

  @Option(help: "Only keys above this one.")
  var after: String?

  @Option(help: "Only keys below this one.")
  var before: String?

  @Flag(help: "Write the messages as JSON, too.")
  var json = false

  func run() throws {
    try reportingFaults {
      let (after, before) = (try after.map(KeySelection.bytes), try before.map(KeySelection.bytes))
      let (state, bytes, database) = try selection.read()
      let prefix = MetadataKey(database: database ?? .cluster, bytes: bytes)
      var output = Output()
      var count = 0
      let whole = exact ? MetadataRange(only: prefix) : MetadataRange(under: prefix)
      let range = whole.after(after).before(before)
      for sequence in SequenceQuery().answer(from: state.snapshot) {
        output.line(sequence.line.description)
      }
      let indexes = IndexesQuery(under: []).answer(from: state.snapshot)
      for index in KeyExport.indexes(among: indexes, of: range) {
        output.line(index.definition.line.description)
      }
      for (key, stored) in state.snapshot.metadataRecords.elements(in: range) {
        let line = MetadataLine(
          key: key.bytes, value: stored.record.entry.value, expiry: state.snapshot.expiry(of: key))
        output.line(line.json.description)
        count += 1
      }
      output.flush()
      StandardError.print(
        "aionlog: exported \(counted(count, "key", "keys")) of entry \(state.snapshot.applied)")
      let omission = MetadataUsageQuery(prefix: prefix).answer(from: state.snapshot).omission
      if let omission, !exact || count == 0 { StandardError.print("aionlog: warning: \(omission)") }
      return report([state.missingEnd])
    }
  }
}
