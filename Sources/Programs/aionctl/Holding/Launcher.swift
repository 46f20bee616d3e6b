import AionOutput

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Starts programs, each in a process group of its own. Make it before any connection.
struct Launcher {
  /// Programs get the files that this process was given, and none of its own.
  private let inherited = Set(Launcher.openDescriptors)

  /// A shell that kills a process group when its input ends. Only this process has the other end of
  /// that pipe, and never closes it, so this works however this process dies.
  func startWatchdog(for group: pid_t) -> pid_t? {
    var ends: [Int32] = [-1, -1]
    var watchdog: pid_t = 0
    // A Ctrl-Z can reach it before it has left our process group. If that stopped it before its
    // exec, the start would never return. So the signal is blocked, and the trap discards it.
    let text = #"trap '' TSTP; read -r line; kill -s KILL -- "$1""#
    let script = ["/bin/sh", "-c", text, "watchdog", "-\(group)"].map { Array($0.utf8) }
    guard pipe(&ends) == 0,
      spawn(script, [:], reading: ends[0], blocking: SIGTSTP, as: &watchdog) == 0
    else {
      StandardError.print("aionctl: warning: without /bin/sh, the command may outlive aionctl")
      return nil
    }
    return watchdog
  }

  /// This program has a few connections, and each gets the lowest free number.
  private static var openDescriptors: [Int32] { (3..<1_024).filter { fcntl($0, F_GETFD) != -1 } }

  /// Starts a user's command. As with `execvp`, a file without `#!` is a script for the shell.
  ///
  /// - Returns: 0, or the system's error.
  func start(_ words: [[UInt8]], _ environment: [String: String], as process: inout pid_t) -> Int32
  {
    let error = spawn(words, environment, as: &process)
    guard error == ENOEXEC else { return error }
    let shell = ["/bin/sh", "-c", #"exec "$@""#, "aionctl"].map { Array($0.utf8) }
    return spawn(shell + words, environment, as: &process)
  }

  private func spawn(
    _ words: [[UInt8]], _ environment: [String: String], reading input: Int32? = nil,
    blocking signal: Int32? = nil, as process: inout pid_t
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
    // This process ignores SIGPIPE, and its threads block signals.
    var signals = sigset_t()
    sigemptyset(&signals)
    if let signal { sigaddset(&signals, signal) }
    posix_spawnattr_setsigmask(&attributes, &signals)
    sigemptyset(&signals)
    sigaddset(&signals, SIGPIPE)
    posix_spawnattr_setsigdefault(&attributes, &signals)
    posix_spawnattr_setflags(
      &attributes, Int16(POSIX_SPAWN_SETSIGMASK | POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETPGROUP))
    let texts = words.map { $0.map { CChar(truncatingIfNeeded: $0) } + [0] }
    let argv = texts.map { strdup($0) } + [nil]
    let envp = environment.map { strdup("\($0)=\($1)") } + [nil]
    defer { for text in argv + envp { free(text) } }
    return posix_spawnp(&process, texts[0], &actions, &attributes, argv, envp)
  }
}
