import AionCatalog
import AionModel
import AionOutput
import ArgumentParser
import Synchronization

/// The options for the output format.
struct Printing: ParsableArguments {
  enum Format: String, ExpressibleByArgument, CaseIterable { case table, json }

  @Option(name: [.customShort("o"), .long], help: "The output format.")
  var output = Format.table

  @Flag(help: "The same as --output json.")
  var json = false

  var format: Format { json ? .json : output }

  func print(_ sheet: Sheet) {
    // As bytes, because a string and its line end would be two more copies of a long listing.
    var bytes = format == .json ? sheet.jsonBytes : Array(sheet.table.utf8)
    bytes.append(UInt8(ascii: "\n"))
    StandardOutput.write(bytes)
  }

  func text(of sheet: Sheet) -> String {
    switch format {
    case .table: sheet.table
    case .json: sheet.json
    }
  }
}

extension Printing {
  private static let lastWrite = Mutex<Applied?>(nil)

  @Sendable static func note(_ applied: Applied) { lastWrite.withLock { $0 = applied } }

  /// With `--json`, prints the result of the last write if the command has printed nothing.
  static func finish() {
    guard JSONMessages.isOn, !StandardOutput.isUsed, let applied = lastWrite.withLock({ $0 }) else {
      return
    }
    var sheet = Sheet("index", "catalogVersion", "placementEpoch", "hasChanges")
    sheet.add(
      .number(applied.index.rawValue), .number(applied.catalogVersion.rawValue),
      .number(applied.placementEpoch.rawValue), .flag(applied.hasChanges))
    StandardOutput.print(sheet.json)
  }
}
