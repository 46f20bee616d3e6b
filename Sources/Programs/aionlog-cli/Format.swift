import ArgumentParser

/// The options that choose between text and JSON, as in `aionctl`.
struct Format: ParsableArguments {
  enum Kind: String, ExpressibleByArgument, CaseIterable { case table, json }

  @Option(
    name: [.customShort("o"), .long], help: "The output format. JSON has one object per line.")
  var output = Kind.table

  @Flag(help: "The same as --output json.")
  var json = false

  var isJSON: Bool { json || output == .json }
}
