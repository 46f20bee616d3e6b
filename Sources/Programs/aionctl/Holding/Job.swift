#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A command that runs under a hold, with all the processes that it starts.
///
/// The shell knows only this process. So it passes signals down, and the command's stops up, as a
/// shell in between would. A stopped process renews nothing, so all of the job stops with it.
struct Job {
  enum Ending {
    case exited(Int32)
    /// - Parameters:
    ///   - atTerminal: The signal may have come from a key, which only the job has seen.
    ///   - wasReceived: This process has got the signal, too.
    case signalled(Int32, atTerminal: Bool = false, wasReceived: Bool = false)
  }

  /// The signals that concern this process only while a job runs.
  static let terminalSignals = [SIGTSTP, SIGTTIN, SIGTTOU, SIGWINCH]

  /// Also the command's own process.
  private let group: pid_t
  private var descendants: Descendants
  /// The other groups that were stopped together with the command.
  private var frozen = Set<pid_t>()
  private let killAfter: Duration
  private let timeLeftOfHold: @Sendable () -> Duration
  private let terminal = Terminal()
  private let ownGroup = getpgrp()
  private var wantsTerminal = Terminal.isForThisCommand
  private var isAskedToStop = false
  private var passedOn = Set<Int32>()
  /// When all that is left gets killed.
  private var deadline: ContinuousClock.Instant?
  private var isKilled = false
  /// How the command's own process has ended.
  private var ending: Ending?

  init(
    group: pid_t, _ descendants: Descendants, killAfter: Duration,
    timeLeftOfHold: @escaping @Sendable () -> Duration
  ) {
    self.group = group
    self.descendants = descendants
    self.killAfter = killAfter
    self.timeLeftOfHold = timeLeftOfHold
    if wantsTerminal { terminal.pass(from: ownGroup, to: group) }
  }

  /// Milliseconds until `advance` is due without a signal. Nobody reports the end of a grandchild.
  var pause: Int32? { deadline == nil ? nil : 10 }

  mutating func receive(_ signal: Int32) {
    switch signal {
    case SIGCHLD: break
    case SIGTTIN where isInForeground, SIGTTOU where isInForeground:
      // Another program of the pipeline needs the terminal, and was stopped for it.
      terminal.pass(from: group, to: ownGroup)
      kill(0, SIGCONT)
    case SIGTSTP, SIGTTIN, SIGTTOU:
      isAskedToStop = true
      kill(-group, SIGTSTP)
    case SIGTERM, SIGINT, SIGHUP, SIGQUIT:
      passedOn.insert(signal)
      signalAll(signal)
    default:
      passedOn.insert(signal)
      kill(-group, signal)
    }
  }

  /// A rival counts from the end of the term, also if this process has learnt of that late.
  mutating func noteLoss() {
    signalAll(SIGTERM)
    limit(to: killAfter + min(timeLeftOfHold(), .zero))
  }

  /// - Returns: How the command has ended, once nothing of the job runs.
  mutating func advance() -> Ending? {
    var status: Int32 = 0
    // This also collects the orphans that this process has adopted.
    while case let child = waitpid(-1, &status, WNOHANG | WUNTRACED), child > 0 {
      if child == group { note(status) }
    }
    let isGone = ending != nil && kill(-group, 0) != 0 && descendants.groups().isEmpty
    if !isGone, !isKilled, let deadline, deadline <= .now {
      killAll("killing what is left of the command; --kill-after gives it more time")
    }
    guard let ending, isGone || isKilled else { return nil }
    terminal.pass(from: group, to: ownGroup)
    return ending
  }

  private var isInForeground: Bool { terminal.isHeld(by: ownGroup) || terminal.isHeld(by: group) }

  private mutating func note(_ status: Int32) {
    let (signal, code) = (status & 0x7F, (status >> 8) & 0xFF)
    guard signal != 0x7F else { return follow(stopBy: code) }
    let atTerminal = terminal.isHeld(by: group) && !passedOn.contains(signal)
    ending =
      signal == 0
      ? .exited(code)
      : .signalled(signal, atTerminal: atTerminal, wasReceived: passedOn.contains(signal))
    // A key reaches only the group that has the terminal.
    if atTerminal, signal == SIGINT { for other in otherGroups() { kill(-other, SIGINT) } }
    // A shell ends at a signal before its children do. They must not run beside the next holder.
    limit(to: killAfter)
  }

  private mutating func follow(stopBy signal: Int32) {
    let needsTerminal = signal == SIGTTIN || signal == SIGTTOU
    if needsTerminal { wantsTerminal = true }
    if needsTerminal, isInForeground { return resume() }
    let isByTerminal = needsTerminal || terminal.isHeld(by: group)
    // Whoever has stopped the job alone will continue it alone, so the renewals must go on.
    guard isByTerminal || isAskedToStop else { return }
    // An editor first puts the terminal in order. What then still runs has ignored the signal.
    usleep(100_000)
    frozen = descendants.groups(onlyRunning: true)
    for stopped in frozen.union([group]) { kill(-stopped, SIGSTOP) }
    terminal.pass(from: group, to: ownGroup)
    SignalTrap.suffer(needsTerminal ? signal : SIGTSTP, withGroup: isByTerminal && !isAskedToStop)
    isAskedToStop = false
    resume()
  }

  private mutating func resume() {
    guard timeLeftOfHold() > .zero else {
      return killAll("killing the command, whose hold has ended while it was stopped")
    }
    if wantsTerminal { terminal.pass(from: ownGroup, to: group) }
    for stopped in exchange(&frozen, with: []).union([group]) { kill(-stopped, SIGCONT) }
  }

  private mutating func otherGroups() -> Set<pid_t> { descendants.groups().subtracting([group]) }

  private mutating func signalAll(_ signal: Int32) {
    for target in otherGroups().union([group]) { kill(-target, signal) }
  }

  private mutating func limit(to time: Duration) {
    let end = ContinuousClock.now + time
    deadline = min(deadline ?? end, end)
  }

  private mutating func killAll(_ notice: String) {
    // A process may begin a new group between the search and the signal.
    var (killed, left) = (Set<pid_t>(), otherGroups().union([group]))
    while !left.isEmpty {
      for target in left { kill(-target, SIGKILL) }
      killed.formUnion(left)
      left = otherGroups().subtracting(killed)
    }
    isKilled = true
    SignalTrap.inBackground { Message.print("aionctl: \(notice)") }
  }
}
