import AionMetadata
import AionModel
import AionPlane
import AionRPC
import ArgumentParser

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

struct HoldCommand: AsyncParsableCommand {
  static let configuration = CommandConfiguration(
    commandName: "hold",
    abstract: "Run a command under a distributed lock.",
    usage: "aionctl hold [<options>] <key> -- <command> ...",
    discussion: """
      It waits for its turn, renews the lock (which messages call a hold), and releases it when \
      the command has ended. Put the command after --, as in: aionctl lock backup -- ./backup.sh \
      --full

      The command behaves as it does alone, also at a terminal and under nohup. It gets the \
      SIGTERM, SIGINT, SIGHUP, SIGQUIT, SIGUSR1 and SIGUSR2 that aionctl gets, and keeps the lock \
      while it ends. If aionctl is killed, a small shell kills the command. Ctrl-Z also stops the \
      renewals; fg continues the command while the lock lasts, and otherwise kills it.

      If the lock is lost, the command gets SIGTERM. After a loss, or after the command's end, its \
      remaining processes are killed once --kill-after is over, and before the next holder's \
      command begins. That covers its process group, and on Linux all its descendants, also under \
      su. Only a daemon is left alone: a process in its own session whose parent has ended.

      A command can still run after a loss, if aionctl is frozen or somebody deletes the key. So \
      its writes with aionctl metadata are fenced, unless they have --unfenced: they fail once \
      another process has the lock, and in any other cluster, including a restored one. The \
      command gets the fence in AION_HOLD_KEY, AION_HOLD_CLUSTER and AION_HOLD_INDEX. The index is \
      higher for each later holder, so other systems can use it as a fencing token. Under two \
      locks of one cluster, a write needs both, and AION_HOLD_OUTER names the outer ones. Taking a \
      lock inside the same lock is an error.

      If no member answers when the command has ended, aionctl tries to release the lock for up to \
      twice its --timeout. SIGTERM, SIGINT or SIGHUP then ends it after 1 s, and the next holder \
      waits for the TTL. The lock of a process that has died expires, so a later try gets it at \
      once.

      Exit codes: the command's, or 128 plus its signal; 69 another process has the lock, with \
      --no-wait or --wait; 75 the lock was lost; 126 and 127 the command cannot be run, or found. \
      After SIGINT, SIGTERM or SIGHUP, aionctl ends by that signal itself, so that a shell leaves \
      its loop.
      """,
    aliases: ["lock"])

  @Argument(help: "The key of the lock. Renewals go to KEY#renewal.") var key: String
  @Argument(parsing: .postTerminator, help: "The command, with its arguments.")
  var command: [String] = []
  @Option(help: "How long the lock outlasts its last renewal, from 100ms to a day.")
  var ttl = "10s"
  @Option(help: "How long the command may need to end. Rivals wait that much beyond the TTL.")
  var killAfter = "1s"
  @Option(help: "What others see as the owner. (default: host and process)") var name: String?
  @Flag(help: "Give up at once if another has the lock.") var noWait = false
  @Option(
    help: .init(
      "Give up if another still has the lock after this time. (default: never)", valueName: "time"))
  var wait: String?
  @OptionGroup var connection: Connection

  func validate() throws {
    guard !command.isEmpty else { throw ValidationError("give a command after --") }
    if noWait, wait != nil { throw ValidationError("give --no-wait or --wait, not both") }
    _ = try (place(), times(), longestWait())
  }

  func run() async throws {
    let child = ChildCommand(passingOn: command, killAfter: try times().killAfter)
    try await child.supervise(through: connection) { try await run(child, on: $0) }
  }

  private func run(_ child: ChildCommand, on plane: RemoteControlPlane) async throws -> Job.Ending {
    let (owners, rest) = try place()
    // This read also fails for a wrong address, for which the hold itself would wait for ever.
    let owner = try await plane.get(rest, from: owners)
    let outer = try HoldFence.enclosing()
    for hold in outer where hold.cluster == plane.cluster {
      let held = try hold.storedKey
      if held == owners.stored(rest) { throw Refusals.nestedHold(held.words) }
    }
    let limit = try longestWait()
    if let owner, limit != .zero {
      Message.print("aionctl: waiting for \(key.shown), which '\(owner.name.shown)' holds")
    }
    return try await plane.whileHolding(
      rest, in: owners, as: name ?? ChildCommand.nameOfParent, ttl: times().ttl,
      waitingAtMost: limit, timeToEnd: times().killAfter
    ) { [key] hold in
      let fence = HoldFence(key: key, index: hold.index, cluster: plane.cluster)
      return await child.run(adding: try fence.variables(inside: outer)) { hold.timeLeft }
    }
  }

  private func place() throws -> (Keyspace<HoldOwner>, key: String) {
    guard let text = String(validating: try [UInt8](argument: key), as: UTF8.self), !text.isEmpty
    else { throw ValidationError("the key of a hold is text in UTF-8, such as hold/scheduler") }
    return (Keyspace(""), text)
  }

  private func times() throws -> (ttl: Duration, killAfter: Duration) {
    (
      try Duration(argument: ttl, of: "--ttl", atLeast: 0.1),
      try Duration(argument: killAfter, of: "--kill-after")
    )
  }

  /// Nil if it waits for ever.
  private func longestWait() throws -> Duration? {
    noWait ? Duration.zero : try wait.map { try Duration(argument: $0, of: "--wait") }
  }
}
