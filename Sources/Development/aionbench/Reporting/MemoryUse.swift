import AionCluster
import Foundation

/// The memory of a process; by default of this one.
enum MemoryUse {
  /// The peak of the resident memory.
  static func peakResident() -> ByteCount {
    var usage = rusage()
    #if canImport(Glibc)
      // Glibc counts kibibytes, Darwin bytes.
      getrusage(__rusage_who_t(RUSAGE_SELF.rawValue), &usage)
      return .kibibytes(usage.ru_maxrss)
    #else
      getrusage(RUSAGE_SELF, &usage)
      return ByteCount(usage.ru_maxrss)
    #endif
  }

  /// The resident memory now (proc(5): the second field of `statm`, in pages).
  static func resident(of process: Int32 = getpid()) throws -> ByteCount {
    #if os(Linux)
      let text = try String(contentsOfFile: "/proc/\(process)/statm", encoding: .utf8)
      let fields = text.split(separator: " ")
      guard fields.count > 1, let pages = Int(fields[1]) else {
        throw BenchmarkFailure("/proc/\(process)/statm is not understood")
      }
      return ByteCount(pages * Int(sysconf(Int32(_SC_PAGESIZE))))
    #else
      let text = try ChildProcess.output(of: "ps", ["-o", "rss=", "-p", "\(process)"])
      guard let kibibytes = Int(text.filter(\.isNumber)) else {
        throw BenchmarkFailure("ps does not tell the memory of the process \(process)")
      }
      return .kibibytes(kibibytes)
    #endif
  }
}
