import AionModel
import AionOutput
import Dispatch
import Synchronization

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// A user's command that must not outlive its reason to run, or this process.
final class ChildCommand: Sendable {
  private enum Stage {
    case waiting
    /// With the exit code for the signal that came before its start.
    case interrupted(Int32)
    /// As `kill` takes it: negative for a process group.
    case running(target: pid_t)
    case ended
  }

  private let arguments: [String]
  private let killAfter: Duration
  /// A process in another group could not read from the terminal.
  private let hasOwnGroup = isatty(STDIN_FILENO) != 1
  /// The command gets the files that this process was given, and none of its connections.
  private let inherited = Set(ChildCommand.openDescriptors)
  private let stage = Mutex(Stage.waiting)

  /// Make it before any connection.
  init(_ arguments: [String], killAfter: Duration) {
    self.arguments = arguments
    self.killAfter = killAfter
  }

  static var nameOfParent: String { "\(ProcessInfo.processInfo.hostName), process \(getpid())" }

  /// The exit code, if a signal has kept the command from starting.
  var interruption: Int32? {
    stage.withLock { if case .interrupted(let status) = $0 { status } else { nil } }
  }

  /// - Returns: False if the command has not started. It never will then.
  func forward(_ signal: Int32) -> Bool {
    stage.withLock { stage in
      switch stage {
      case .waiting, .interrupted:
        stage = .interrupted(128 + signal)
        return false
      case .running(let target):
        // The terminal has sent it to the command, too.
        if hasOwnGroup || signal != SIGINT { kill(target, signal) }
        return true
      case .ended: return true
      }
    }
  }

  /// Runs the command until its process group has ended. Cancelling the task ends the command.
  ///
  /// - Returns: Its exit code, as a shell gives it.
  func run(adding variables: [String: String]) async -> Int32 {
    let environment = ProcessInfo.processInfo.environment.merging(variables) { $1 }
    var process: pid_t = 0
    let failure: Int32? = stage.withLock { stage in
      if case .interrupted(let status) = stage { return status }
      let error = spawn(arguments, environment, inOwnGroup: hasOwnGroup, as: &process)
      stage = error == 0 ? .running(target: hasOwnGroup ? -process : process) : .ended
      guard error != 0 else { return nil }
      StandardError.print("aionctl: cannot run \(arguments[0].shown): \(OutputFailure(error))")
      return error == ENOENT ? 127 : 126
    }
    if let failure { return failure }
    let watchdog = startWatchdog(for: hasOwnGroup ? -process : process)
    let status = await withTaskCancellationHandler {
      await wait(for: process)
    } onCancel: {
      _ = forward(SIGTERM)
      Task {
        try? await Task.sleep(for: killAfter)
        _ = forward(SIGKILL)
      }
    }
    stage.withLock { $0 = .ended }
    if let watchdog { kill(watchdog, SIGKILL) }
    return status
  }

  /// A shell that kills the command when its input ends. Only this process has the other end of
  /// that pipe, and never closes it, so this works however this process dies.
  private func startWatchdog(for target: pid_t) -> pid_t? {
    var ends: [Int32] = [-1, -1]
    var watchdog: pid_t = 0
    let script = ["/bin/sh", "-c", #"read -r line; kill -s KILL -- "$1""#, "watchdog", "\(target)"]
    guard pipe(&ends) == 0,
      spawn(script, [:], inOwnGroup: true, reading: ends[0], as: &watchdog) == 0
    else {
      StandardError.print("aionctl: warning: without /bin/sh, the command may outlive aionctl")
      return nil
    }
    return watchdog
  }

  private func wait(for process: pid_t) async -> Int32 {
    await withCheckedContinuation { continuation in
      DispatchQueue.global().async { [self] in
        var status: Int32 = 0
        while waitpid(process, &status, 0) == -1, errno == EINTR {}
        if hasOwnGroup { endRest(ofGroup: process) }
        let signal = status & 0x7F
        continuation.resume(returning: signal == 0 ? (status >> 8) & 0xFF : 128 + signal)
      }
    }
  }

  /// A shell ends at a signal before its children do. They must not run beside the next holder.
  private func endRest(ofGroup group: pid_t) {
    let deadline = ContinuousClock.now + killAfter
    while true {
      // As the first process of a container, this one must collect the orphans.
      while waitpid(-group, nil, WNOHANG) > 0 {}
      guard kill(-group, 0) == 0 else { return }
      guard ContinuousClock.now < deadline else { break }
      usleep(10_000)
    }
    StandardError.print(
      "aionctl: killing what the command has left running; --kill-after gives it more time")
    kill(-group, SIGKILL)
  }

  /// This program has a few connections, and each gets the lowest free number.
  private static var openDescriptors: [Int32] { (3..<1_024).filter { fcntl($0, F_GETFD) != -1 } }

  /// - Returns: 0, or the system's error.
  private func spawn(
    _ words: [String], _ environment: [String: String], inOwnGroup: Bool,
    reading input: Int32? = nil, as process: inout pid_t
  ) -> Int32 {
    #if canImport(Darwin)
      var actions: posix_spawn_file_actions_t?
      var attributes: posix_spawnattr_t?
    #else
      var actions = posix_spawn_file_actions_t()
      var attributes = posix_spawnattr_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    if let input { posix_spawn_file_actions_adddup2(&actions, input, STDIN_FILENO) }
    for descriptor in Self.openDescriptors where !inherited.contains(descriptor) {
      _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC)
    }
    posix_spawnattr_init(&attributes)
    defer { posix_spawnattr_destroy(&attributes) }
    // This process ignores some signals, and its threads block others.
    var signals = sigset_t()
    sigemptyset(&signals)
    posix_spawnattr_setsigmask(&attributes, &signals)
    for signal in [SIGPIPE, SIGTERM, SIGINT, SIGHUP] { sigaddset(&signals, signal) }
    posix_spawnattr_setsigdefault(&attributes, &signals)
    let group = inOwnGroup ? POSIX_SPAWN_SETPGROUP : 0
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | group))
    let argv = words.map { strdup($0) } + [nil]
    let envp = environment.map { strdup("\($0)=\($1)") } + [nil]
    defer { for text in argv + envp { free(text) } }
    return posix_spawnp(&process, words[0], &actions, &attributes, argv, envp)
  }
}
