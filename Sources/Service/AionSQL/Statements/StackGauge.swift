#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Measures the stack that parsing or compiling a statement uses. Both recurse for each level of
/// nesting, and a stack overflow ends the process.
///
/// Threads with the default stack size, such as NIO's, have 8 MiB on most Linux systems, 2 MiB
/// where `ulimit -s` is unlimited, 512 KiB on macOS and 128 KiB with musl.
struct StackGauge: Sendable {
  private let start = Self.here

  /// - Throws: If another level might not fit.
  func check(at place: Int? = nil) throws(PostgresError) {
    guard start - Self.here < Self.size / 4 * 3 else {
      throw PostgresError(
        .statementTooComplex, "the statement is nested too deeply for this server's stack",
        detail: "Its threads have \(Self.size / 1_024) KiB each.", position: place)
    }
  }

  /// An address at the top of the stack, which grows downwards.
  @inline(never) private static var here: Int {
    var local: UInt8 = 0
    return withUnsafeMutablePointer(to: &local) { Int(bitPattern: $0) }
  }

  /// The default stack size of a thread, in bytes.
  private static let size: Int = {
    var attributes = pthread_attr_t()
    var size = 0
    guard pthread_attr_init(&attributes) == 0 else { return smallest }
    defer { pthread_attr_destroy(&attributes) }
    return pthread_attr_getstacksize(&attributes, &size) == 0 ? size : smallest
  }()

  private static let smallest = 128 << 10
}
