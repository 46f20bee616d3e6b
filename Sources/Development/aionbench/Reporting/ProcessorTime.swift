import Foundation

/// The processor time of processes.
enum ProcessorTime {
  /// Of this process. Other work on the machine hardly changes it.
  static func own() -> Duration {
    var time = timespec()
    clock_gettime(CLOCK_PROCESS_CPUTIME_ID, &time)
    return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
  }

  /// Of another process, to the nanosecond.
  static func exact(of process: Int32) throws -> Duration {
    #if os(Linux)
      var (clock, time) = (clockid_t(), timespec())
      if clock_getcpuclockid(process, &clock) == 0, clock_gettime(clock, &time) == 0 {
        return .seconds(time.tv_sec) + .nanoseconds(time.tv_nsec)
      }
    #endif
    throw BenchmarkFailure("the system has no clock of process \(process)")
  }

  /// User and system time in seconds (proc(5): `utime` and `stime`).
  static func used(by process: Int32) throws -> Double {
    guard let text = try? String(contentsOfFile: "/proc/\(process)/stat", encoding: .utf8),
      // The second field is the program's name in brackets, which may contain any characters.
      let bracket = text.lastIndex(of: ")")
    else { throw BenchmarkFailure("/proc says nothing of process \(process)") }
    let fields = text[text.index(after: bracket)...].split(separator: " ")
    guard fields.count > 12, let own = Double(fields[11]), let kernel = Double(fields[12]) else {
      throw BenchmarkFailure("/proc/\(process)/stat is not understood")
    }
    return (own + kernel) / Double(sysconf(Int32(_SC_CLK_TCK)))
  }
}
