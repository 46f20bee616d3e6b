import AionCatalog
import ArgumentParser

struct Roles: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "roles",
    abstract: "List and drop roles.",
    subcommands: [List.self, Drop.self], defaultSubcommand: List.self)

  typealias List = ListingCommand<RoleListing>

  struct Drop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "drop",
      abstract: "Drop a role.")

    @Argument(help: "Its name.") var name: String
    @OptionGroup var connection: Connection

    func run() async throws { try await connection.run { try await $0.dropRole(named: name) } }
  }
}
