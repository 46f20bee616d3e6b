import AionOutput
import ArgumentParser

/// The options for the output format.
struct Printing: ParsableArguments {
  enum Format: String, ExpressibleByArgument, CaseIterable { case table, json }

  @Option(name: [.customShort("o"), .long], help: "The output format.")
  var output = Format.table

  @Flag(help: "The same as --output json.")
  var json = false

  var format: Format { json ? .json : output }

  func print(_ sheet: Sheet) { StandardOutput.print(text(of: sheet)) }

  func text(of sheet: Sheet) -> String {
    switch format {
    case .table: sheet.table
    case .json: sheet.json
    }
  }
}
