import ArgumentParser

/// The arguments of most commands.
struct Subject: ParsableArguments {
  @Argument(help: "The data directory.")
  var directory: String

  @OptionGroup var format: Format
}
