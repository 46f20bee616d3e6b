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

extension DataDirectory {
  /// The process that has the directory open, if the system says so (Linux).
  ///
  /// Trying to take the lock instead could keep a server from starting.
  package var holder: String? {
    guard let locks = text(of: "/proc/locks").map({ FileLocks($0) }), let device,
      [path, path + "/LOCK"].contains(where: { file in
        var status = stat()
        return stat(file, &status) == 0 && locks.contains(UInt64(status.st_ino), on: device)
      })
    else { return nil }
    let digits = text(of: path + "/LOCK")?.prefix { $0.isASCII && $0.isNumber } ?? ""
    return digits.isEmpty ? "a process" : "process \(digits)"
  }

  /// The device under which the kernel lists locks of this directory.
  private var device: FileLocks.Device? {
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return nil }
    defer { close(descriptor) }
    let mark = "mnt_id:"
    guard let lines = text(of: "/proc/self/fdinfo/\(descriptor)")?.split(separator: "\n"),
      let mount = lines.first(where: { $0.hasPrefix(mark) })?.dropFirst(mark.count),
      let number = mount.split(whereSeparator: \.isWhitespace).first,
      let mounts = text(of: "/proc/self/mountinfo")
    else { return nil }
    return FileLocks.Device(ofMount: number, in: mounts)
  }

  private func text(of file: String) -> String? {
    try? String(contentsOfFile: file, encoding: .utf8)
  }
}
