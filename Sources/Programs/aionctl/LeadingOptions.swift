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
  private static let flags: Set = [
    "--relay", "--no-relay", "--json", "--only-flags", "--insecure-beyond-loopback",
  ]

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

  /// These options with their values, wherever they stand.
  static func picked(from words: [String]) -> [String] {
    words.indices.flatMap { words[$0...].prefix(length(of: words[$0]) ?? 0) }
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
    if let word = arguments.first, subcommand(named: word) == nil, let meant = suggestion(for: word)
    {
      throw ValidationError("'\(word.shown)' is no command; did you mean aionctl \(meant)?")
    }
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

  /// For the words of etcdctl, for singulars, and for slips after the first three letters.
  private static func suggestion(for word: String) -> String? {
    let known = [
      "watch": "changes --follow", "get": "metadata get", "put": "metadata put",
      "del": "metadata delete",
      "endpoint": "status", "health": "status --check", "alarm": "status",
      "backup": "snapshot save", "defrag": "compact",
      "move-leader": "members transfer", "user": "roles", "version": "--version",
    ]
    let names = configuration.subcommands.map { $0._commandName }
    let start = word.lowercased()
    return known[start] ?? names.first { $0.hasPrefix(start) && !start.isEmpty }
      ?? names.first { $0.prefix(3) == start.prefix(3) }
  }

  fileprivate static func subcommand(named name: String) -> (any ParsableCommand.Type)? {
    configuration.subcommands.first {
      $0._commandName == name || $0.configuration.aliases.contains(name)
    }
  }
}
