import AionFiles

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

extension MetricsText {
  /// The metrics that Prometheus' own clients have for a process; none on a system without `/proc`.
  /// They do not go to swift-metrics, where they are the application's to report.
  static var ofProcess: MetricsText {
    var page = MetricsText()
    // The second field is the program's name in parentheses, and may have blanks.
    let fields = text(of: "/proc/self/stat").split(separator: ")").last?.split(separator: " ") ?? []
    guard fields.count > 21 else { return page }
    /// By its number in proc(5).
    func field(_ number: Int) -> Int { Int(fields[number - 3]) ?? 0 }
    let ticks = Double(sysconf(Int32(_SC_CLK_TCK)))
    page.single(
      "process_cpu_seconds_total", .counter, "CPU time of the process, user and system.",
      Double(field(14) + field(15)) / ticks)
    page.single(
      "process_resident_memory_bytes", .gauge, "Resident memory of the process.",
      field(24) * sysconf(Int32(_SC_PAGESIZE)))
    page.single("process_virtual_memory_bytes", .gauge, "Virtual memory of the process.", field(23))
    page.single("process_threads", .gauge, "Threads of the process.", field(20))
    if let bootTime {
      page.single(
        "process_start_time_seconds", .gauge, "Start of the process, in Unix time.",
        bootTime + Double(field(22)) / ticks)
    }
    if let open = try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd") {
      page.single("process_open_fds", .gauge, "Open file descriptors.", open.count)
    }
    page.single(
      "process_max_fds", .gauge, "Limit of open file descriptors.", sysconf(Int32(_SC_OPEN_MAX)))
    return page
  }

  private static let bootTime: Double? = text(of: "/proc/stat").split(separator: "\n")
    .first { $0.hasPrefix("btime ") }.flatMap { Double($0.dropFirst("btime ".count)) }

  private static func text(of path: String) -> String {
    String(decoding: (try? SystemFile.contents(of: path)) ?? [], as: UTF8.self)
  }
}
