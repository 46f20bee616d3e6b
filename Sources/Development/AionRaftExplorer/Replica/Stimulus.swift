import AionModel
import AionRaft

/// An event for one member, in one step of the explorer.
enum Stimulus: Hashable, Sendable {
  case deliver(Message)
  case tick
  /// As many ticks as the member needs to campaign.
  case timeout
  /// A proposal, whose number makes it unique.
  case propose(Int)
  case change(ConfigurationChange)
  case transfer(to: ReplicaID)
  /// Requests the index for a read, which is identified by its number.
  case read(Int)
  /// Writes a snapshot, and removes the entries that it replaces.
  case compact
  /// A crash between two steps; the member is then down.
  case crash
  case restart
}

/// A crash during a step, at one of its syncs, which are numbered from 0.
///
/// A member does nothing else while it waits for a sync. So there are only three places for a
/// crash: these two, and between steps. Messages before the sync were sent, those after it were
/// not.
enum CrashPoint: Hashable, Sendable {
  /// No part of the output is on disk.
  case beforeSync(Int)
  /// The whole output is on disk, and no message has acknowledged it.
  case afterSync(Int)
}

/// The messages and read answers that one step of a member produced.
struct Reaction: Sendable {
  var messages: [Message] = []
  var reads: [Output.SafeRead] = []
  /// The number of outputs that needed a sync.
  var syncs = 0
}

extension Replica {
  /// Handles a stimulus, and completes all of the resulting outputs, or those before the crash.
  mutating func perform(
    _ stimulus: Stimulus, crash: CrashPoint? = nil
  ) throws(Violation) -> Reaction {
    var reaction = Reaction()
    try receive(stimulus)
    try settle(crash, &reaction)
    return reaction
  }

  private mutating func settle(
    _ crash: CrashPoint?, _ reaction: inout Reaction
  ) throws(Violation) {
    while !isDown, core.hasOutput {
      reaction.messages += try write()
      if pending.first?.isDurable == true {
        if let crash, crash.sync == reaction.syncs {
          if case .afterSync = crash { saveOldest() }
          return try self.crash()
        }
        reaction.syncs += 1
      }
      let completion = try complete()
      reaction.messages += completion.messages
      reaction.reads += completion.reads
    }
  }

  mutating func receive(_ stimulus: Stimulus) throws(Violation) {
    switch stimulus {
    case .deliver(let message): try take(.message(message))
    case .tick: try take(.tick)
    case .timeout: _ = try timeOut()
    case .propose(let number):
      try take(.propose([.command(Stimulus.command(number))]))
    case .change(let change): try take(.proposeConfiguration(change))
    case .transfer(let target): try take(.transferLeadership(to: target))
    case .read(let number): try take(.readIndex(Stimulus.readID(number)))
    case .compact: compact()
    case .crash: try crash()
    case .restart: comeBack()
    }
  }

  /// Ticks until there is an output.
  ///
  /// - Returns: The number of ticks.
  mutating func timeOut() throws(Violation) -> Int {
    let longest = core.options.electionTicks + core.options.electionJitterTicks
    for count in 1...longest {
      try take(.tick)
      if core.hasOutput { return count }
    }
    return longest
  }
}

extension Stimulus {
  static func readID(_ number: Int) -> ReadID { ReadID(UInt64(number) + 1) }

  /// `p0`, `p1`, …
  static func command(_ number: Int) -> [UInt8] { Array("p\(number)".utf8) }
}
