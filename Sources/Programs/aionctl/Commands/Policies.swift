import AionModel
import AionPlane
import AionRPC
import ArgumentParser

struct Policies: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "policies",
    abstract: "Show and change the rules for placing replicas.",
    discussion: """
      A shard is under the policy of its table; else of its database; else of the cluster; else \
      under the leader's settings. The nearest one holds as a whole.
      """,
    subcommands: [List.self, Store.self, Drop.self, Attach.self, Detach.self],
    defaultSubcommand: List.self)

  struct List: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "list",
      abstract: "List the policies, and how many shards comply.",
      discussion: """
        The row without a name is the leader's settings. Of the SHARDS under a policy, COMPLYING \
        have exactly its voters, all live, on nodes with the required attributes, apart by each \
        spread attribute, and led by the most preferred one. WAITING says what the others need \
        first, and MISSING what the live nodes lack for the policy.

        WAITING counts each shard once, under the first of these that it needs: a quorum; a node \
        that can take a voter; a voter that is down, a new voter, or a leader; the removal of a \
        voter, which needs replica_balance unless a stored policy asks for it; a wider spread; and \
        the preferred leader.
        """)

    @OptionGroup var connection: Connection

    func run() async throws {
      try await connection.show { plane in
        var sheet = Sheet(
          "name", "voters", "require", "spread", "prefer", "attached", "shards", "complying",
          "waiting", "missing")
        for report in try await plane.askLeader(PolicyRequest(candidate: nil)) {
          let policy = report.policy
          sheet.add(
            policy.name.isEmpty ? .none : .text(policy.name),
            .number(UInt64(clamping: policy.voters)),
            .list(policy.requiredAttributes.map(\.description)), .list(policy.spreadAttributes),
            .list(policy.leasePreferences.map(\.description)), .list(report.targets),
            .number(UInt64(report.shards)), .number(UInt64(report.complying)),
            cell(report.waiting, separator: ", "), cell(report.missing, separator: ". "))
        }
        try? await plane.leadersStatus().warnIfNothingMoves()
        return sheet
      }
    }

    private func cell(_ phrases: [String], separator: String) -> Sheet.Cell {
      connection.printing.format == .json || phrases.isEmpty
        ? .list(phrases) : .text(phrases.joined(separator: separator))
    }
  }

  struct Store: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "set",
      abstract: "Create a policy, or replace it as a whole.",
      discussion: """
        Repeat the options that you want to keep. Maintenance then moves the replicas of the \
        shards that are under the policy. --require, --spread and --prefer may be repeated. The \
        first --spread and the first --prefer are the most important.

        The policy is rejected with ZA013 unless the live nodes that are not being drained satisfy \
        it. There must be a node with the required attributes for each voter, those nodes must \
        differ in each spread attribute, and one of them must match a preference if there are any. \
        With --accept (in Swift, accepting: true), maintenance comes as close as it can, but never \
        relaxes a required attribute. The HTTP interface stores such a policy, and warns.

        The check runs only once. The column MISSING of aionctl policies shows what a policy lacks \
        now.
        """)

    @Argument(help: "Its name.") var name: String
    @Option(help: "The number of voters of a shard, the leader included.") var voters = 3
    @Option(
      help: ArgumentHelp("An attribute that a node needs to get a voter.", valueName: "key=value"),
      transform: { try NodeAttributeConstraint(argument: $0) })
    var require: [NodeAttributeConstraint] = []
    @Option(
      help: ArgumentHelp(
        "An attribute in which the voters differ; the most important first.", valueName: "key"))
    var spread: [String] = []
    @Option(
      help: ArgumentHelp(
        "An attribute of nodes that should lead; most important first.", valueName: "key=value"),
      transform: { try NodeAttributeConstraint(argument: $0) })
    var prefer: [NodeAttributeConstraint] = []
    @Flag(help: "Store it even if the live nodes cannot satisfy it.") var accept = false
    @Flag(name: .shortAndLong, help: "Also if it cuts shards to one copy.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      let policy = PlacementPolicy(
        name: name, voters: voters, requiredAttributes: require, spreadAttributes: spread,
        leasePreferences: prefer)
      try await connection.run { plane in
        try await plane.check(policy, accepting: accept)
        try await plane.propose(
          approving: .setPolicy(policy), isConfirmed: yes, mistakes: .leftToCaller)
      }
    }
  }

  struct Drop: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "drop",
      abstract: "Drop a policy that is attached to nothing.",
      discussion: "Asks first at a terminal; a script needs --yes.")

    @Argument(help: "Its name.") var name: String
    @Flag(name: .shortAndLong, help: "Do not ask.") var yes = false
    @OptionGroup var connection: Connection

    func run() async throws {
      try Question.confirmDrop(of: "policy \(name.shown)", isConfirmed: yes)
      try await connection.run { try await $0.dropPolicy(named: name) }
    }
  }

  struct Attach: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "attach",
      abstract: "Attach a policy to a table, a database or the cluster, in place of its own.")

    @Argument(help: "The policy's name.") var name: String
    @OptionGroup var target: Target
    @OptionGroup var connection: Connection

    func run() async throws { try await connection.run { try await target.attach(name, on: $0) } }
  }

  struct Detach: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "detach",
      abstract: "Detach the policy of a table, a database or the cluster.")

    @OptionGroup var target: Target
    @OptionGroup var connection: Connection

    func run() async throws { try await connection.run { try await target.attach(nil, on: $0) } }
  }

  struct Target: ParsableArguments {
    @Argument(help: "A database, shop, or a table, shop.orders.") var object: String?
    @Flag(help: "The whole cluster.") var cluster = false
    @Flag(name: .shortAndLong, help: "Also if it cuts shards to one copy.") var yes = false

    func validate() throws {
      guard cluster == (object == nil) else {
        throw ValidationError("name either a database, a table or --cluster")
      }
    }

    func attach(_ policy: String?, on plane: RemoteControlPlane) async throws {
      let target = try await resolved(on: plane)
      try await plane.propose(approving: .attachPolicy(policy, to: target), isConfirmed: yes)
      try? await plane.leadersStatus().warnIfNothingMoves()
    }

    private func resolved(on plane: RemoteControlPlane) async throws -> PolicyTarget {
      guard let object else { return .cluster }
      if let table = TableName(argument: object) { return .table(try await plane.key(of: table)) }
      // A name with a dot stands in double quotes.
      let name = TableName.parts(of: object).flatMap { $0.count == 1 ? $0[0] : nil } ?? object
      return .database(try await plane.id(of: DatabaseArgument(name)))
    }
  }
}

extension NodeAttributeConstraint {
  /// - Throws: What is wrong with it.
  init(argument: String) throws {
    let parts = argument.split(separator: "=", omittingEmptySubsequences: false)
    guard parts.count == 2, !parts.contains("") else {
      throw ValidationError("write one key=value, such as zone=a")
    }
    self.init(key: String(parts[0]), value: String(parts[1]))
  }
}
