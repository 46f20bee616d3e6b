#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

/// Catches the signals of this process, and hands them to one thread through a pipe.
///
/// A dispatch source cannot give a signal its default action back, which stopping and ending need.
enum SignalTrap {
  private typealias Handler = @convention(c) (Int32) -> Void

  private static let ends: [Int32] = {
    var ends: [Int32] = [-1, -1]
    _ = pipe(&ends)
    for end in ends { _ = fcntl(end, F_SETFL, O_NONBLOCK) }
    return ends
  }()

  /// A signal that is ignored, as under `nohup`, stays so, and other programs inherit that.
  static func trap(_ signals: [Int32]) {
    _ = ends
    for number in signals where !isIgnored(number) { signal(number) { SignalTrap.post($0) } }
  }

  static func release(_ signals: [Int32]) {
    for number in signals where !isIgnored(number) { signal(number, SIG_DFL) }
  }

  /// Makes `next` return.
  static func wake() { post(0) }

  /// Blocks until there is a signal; nil after `wake`, or once the milliseconds have passed.
  static func next(within milliseconds: Int32?) -> Int32? {
    // The runtime's threads block signals, and so may this program's parent.
    var none = sigset_t()
    sigemptyset(&none)
    pthread_sigmask(SIG_SETMASK, &none, nil)
    var reading = pollfd(fd: ends[0], events: Int16(POLLIN), revents: 0)
    poll(&reading, 1, milliseconds ?? -1)
    var byte: UInt8 = 0
    return read(ends[0], &byte, 1) == 1 && byte != 0 ? Int32(byte) : nil
  }

  /// Takes the default action of a signal. After a stop, it returns once the process is continued.
  ///
  /// - Parameter withGroup: Whether the rest of this process's group gets the signal, too.
  static func suffer(_ number: Int32, withGroup: Bool) {
    // A signal to the group could take effect after this call has returned. `raise` cannot.
    let handler = signal(number, SIG_IGN)
    if withGroup { kill(0, number) }
    signal(number, SIG_DFL)
    masking(SIG_UNBLOCK, number) { raise(number) }
    signal(number, handler)
  }

  /// Runs a call on the terminal, for which a process in the background would else be stopped.
  static func inBackground(_ call: () -> Void) { masking(SIG_BLOCK, SIGTTOU, call) }

  private static func masking(_ how: Int32, _ number: Int32, _ body: () -> Void) {
    var (changed, before) = (sigset_t(), sigset_t())
    sigemptyset(&changed)
    sigaddset(&changed, number)
    pthread_sigmask(how, &changed, &before)
    body()
    pthread_sigmask(SIG_SETMASK, &before, nil)
  }

  private static func isIgnored(_ number: Int32) -> Bool {
    let handler: Handler? = signal(number, SIG_IGN)
    signal(number, handler)
    return unsafeBitCast(handler, to: Int.self) == unsafeBitCast(SIG_IGN as Handler?, to: Int.self)
  }

  private static func post(_ number: Int32) {
    let error = errno
    var byte = UInt8(truncatingIfNeeded: number)
    _ = write(ends[1], &byte, 1)
    errno = error
  }
}
