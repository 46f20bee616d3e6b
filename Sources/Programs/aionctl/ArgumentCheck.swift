import ArgumentParser

/// Checks the arguments as the system passes them. Swift replaces bytes that are not UTF-8, and a
/// name would be stored with the replacements.
enum ArgumentCheck {
  /// The bytes of each argument after the program's name.
  static var arguments: [[UInt8]] {
    (0..<Int(CommandLine.argc)).dropFirst().compactMap { place in
      guard let text = CommandLine.unsafeArgv[place] else { return nil }
      return sequence(first: text) { $0 + 1 }.prefix { $0.pointee != 0 }
        .map { UInt8(truncatingIfNeeded: $0.pointee) }
    }
  }

  /// Checks the arguments before `--`. Only the parser knows whether the others are our own.
  static func runBeforeParsing() throws {
    // The program's name is always there, unless Swift does not find the arguments.
    guard CommandLine.argc > 0 else {
      throw ValidationError("the arguments cannot be read; mount /proc")
    }
    try check(arguments.prefix { !$0.elementsEqual("--".utf8) })
  }

  /// Checks all arguments but those that `hold` and `metadata keep` pass on to a command.
  static func run(for parsed: any ParsableCommand) throws {
    let command = (parsed as? HoldCommand)?.command ?? (parsed as? Metadata.Keep)?.command
    try check(arguments.dropLast(command?.count ?? 0))
  }

  private static func check(_ arguments: ArraySlice<[UInt8]>) throws {
    for bytes in arguments where String(validating: bytes, as: UTF8.self) == nil {
      throw ValidationError(
        "'\(String(decoding: bytes, as: UTF8.self))' is not UTF-8; write it in that encoding")
    }
  }
}
