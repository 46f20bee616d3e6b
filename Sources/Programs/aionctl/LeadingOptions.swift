import AionModel
import ArgumentParser

/// Lets the options of `Connection` stand before the command, as in `aionctl -s host:7400 status`.
/// The parser takes them only after it.
enum LeadingOptions {
  /// Options that take a value.
  private static let valued: Set = [
    "-s", "--server", "--timeout", "--token-file", "--authority", "--certificate", "--key",
    "--revoked", "--context", "--because", "-o", "--output",
  ]
  private static let flags: Set = ["--relay", "--no-relay", "--json"]

  /// The arguments, with these options moved behind the command.
  ///
  /// - Throws: What is wrong with the options if no command follows them.
  static func moved(_ arguments: [String], in root: any ParsableCommand.Type) throws -> [String] {
    var rest = arguments[...]
    while let next = rest.first, let length = length(of: next) {
      // A missing value: the parser says so.
      if length == 2, ["-h", "--help"].contains(rest.dropFirst().first) { return arguments }
      rest = rest.dropFirst(length)
    }
    let options = arguments[..<rest.startIndex]
    guard !options.isEmpty else { return arguments }
    var command: any ParsableCommand.Type = root
    let start = rest.startIndex
    while let next = rest.first, let found = command.subcommand(named: next) {
      command = found
      rest = rest.dropFirst()
    }
    guard rest.startIndex > start else {
      // The rest is for the root: --help, or a mistake.
      do { _ = try Connection.parse(Array(options)) } catch {
        throw ValidationError(Connection.message(for: error))
      }
      return Array(rest)
    }
    return Array(arguments[start..<rest.startIndex] + options + rest)
  }

  /// The number of arguments that an option takes, with itself; nil if it is another argument.
  private static func length(of argument: String) -> Int? {
    if flags.contains(argument) { return 1 }
    if valued.contains(argument) { return 2 }
    let name = argument.prefix { $0 != "=" }
    return name.count < argument.count && valued.contains(String(name)) ? 1 : nil
  }
}

extension ParsableCommand {
  /// Refuses a word that is no subcommand. The parser would pass it to the default subcommand, and
  /// show the usage of that one.
  static func checkSubcommand(in arguments: [String]) throws {
    guard arguments.count > 1, let command = subcommand(named: arguments[0]),
      command.configuration.defaultSubcommand != nil, !arguments[1].hasPrefix("-"),
      command.subcommand(named: arguments[1]) == nil
    else { return }
    do { _ = try parseAsRoot(arguments) } catch {
      guard message(for: error).lowercased().contains("unexpected argument") else { return }
      let names = command.configuration.subcommands.map { $0._commandName }
      throw ValidationError(
        "'\(arguments[1].shown)' is no subcommand of \(arguments[0]); there are "
          + names.joined(separator: ", "))
    }
  }

  fileprivate static func subcommand(named name: String) -> (any ParsableCommand.Type)? {
    configuration.subcommands.first {
      $0._commandName == name || $0.configuration.aliases.contains(name)
    }
  }
}
