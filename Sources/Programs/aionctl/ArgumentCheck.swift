import ArgumentParser

/// Checks the arguments as the system passes them. Swift replaces bytes that are not UTF-8, and a
/// name would be stored with the replacements.
enum ArgumentCheck {
  /// - Throws: What is wrong with them.
  static func run() throws {
    let count = Int(CommandLine.argc)
    // The program's name is always there, unless Swift does not find the arguments.
    guard count > 0 else { throw ValidationError("the arguments cannot be read; mount /proc") }
    for place in 1..<count {
      guard let bytes = CommandLine.unsafeArgv[place] else { continue }
      guard String(validatingCString: bytes) != nil else {
        throw ValidationError(
          "'\(String(cString: bytes))' is not UTF-8; write it in that encoding")
      }
    }
  }
}
