import AionOutput

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// The process group of a command that runs under a hold.
///
/// The shell knows only this process. So it passes signals down, and the command's stops up, as a
/// shell in between would. A stopped process renews nothing, so all of the job stops with it.
struct Job {
  enum Ending {
    case exited(Int32)
    /// - Parameter atTerminal: The signal may have come from a key, which only the job has seen.
    case signalled(Int32, atTerminal: Bool = false)
  }

  /// Those that concern this process only while a job runs.
  static let terminalSignals = [SIGTSTP, SIGTTIN, SIGTTOU, SIGWINCH]

  /// Also the command's own process.
  private let group: pid_t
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
  /// That of the command's own process.
  private var ending: Ending?

  init(group: pid_t, killAfter: Duration, timeLeftOfHold: @escaping @Sendable () -> Duration) {
    self.group = group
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
    default:
      passedOn.insert(signal)
      kill(-group, signal)
    }
  }

  /// A rival counts from the end of the term, also if this process has learnt of that late.
  mutating func noteLoss() {
    kill(-group, SIGTERM)
    limit(to: killAfter + min(timeLeftOfHold(), .zero))
  }

  /// - Returns: How the command has ended, once nothing of the job runs.
  mutating func advance() -> Ending? {
    var status: Int32 = 0
    while ending == nil, waitpid(group, &status, WNOHANG | WUNTRACED) > 0 { note(status) }
    // As the first process of a container, this one must collect the orphans.
    while ending != nil, waitpid(-group, nil, WNOHANG) > 0 {}
    let isGone = ending != nil && kill(-group, 0) != 0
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
    ending = signal == 0 ? .exited(code) : .signalled(signal, atTerminal: atTerminal)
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
    kill(-group, SIGSTOP)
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
    kill(-group, SIGCONT)
  }

  private mutating func limit(to time: Duration) {
    let end = ContinuousClock.now + time
    deadline = min(deadline ?? end, end)
  }

  private mutating func killAll(_ notice: String) {
    kill(-group, SIGKILL)
    isKilled = true
    SignalTrap.inBackground { StandardError.print("aionctl: \(notice)") }
  }
}
