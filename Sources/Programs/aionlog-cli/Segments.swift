import AionInspection
import AionOutput
import ArgumentParser

struct Segments: ParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "segments",
    abstract: "List the files of the log and the snapshots, with their sizes.",
    discussion: """
      RAW is the size of the uncompressed records, DISK the compressed size, and FILE the size of \
      the file, including preallocated space.

      Example: aionlog segments /var/lib/aion

      Exit codes: as for verify.
      """)

  @OptionGroup var subject: Subject

  func run() throws {
    try reportingFaults(json: subject.format.isJSON) {
      let data = try DataDirectory.withEntries(at: subject.directory)
      let listing = Listing(try Examination(of: data), of: data)
      var output = Output()
      if subject.format.isJSON {
        try output.json(listing)
      } else {
        for line in listing.lines { output.line(line) }
      }
      output.flush()
      for fault in listing.faults { StandardError.print("aionlog: \(fault)") }
      return listing.verdict
    }
  }
}
