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

/// The process that has a data directory open, by Linux's list of locks. Trying to take the lock
/// instead could keep a server from starting.
package enum Holder: Equatable, Sendable {
  /// In words, such as `process 812`.
  case process(String)
  case absent
  /// The list need not have it: it may run in another container or on another machine.
  case unknown

  /// The kernel's fixed name for the namespace that has all processes of the machine.
  private static let wholeMachine = "pid:[4026531836]"

  package var name: String? { if case .process(let name) = self { name } else { nil } }

  /// - Parameter proc: Where the kernel's files about processes are.
  package init(of path: String, proc: String = "/proc") {
    self = .unknown
    let descriptor = open(path, O_RDONLY | O_CLOEXEC)
    guard descriptor >= 0 else { return }
    defer { close(descriptor) }
    guard let locks = text(of: proc + "/locks").map({ FileLocks($0) }),
      let mount = Self.mount(of: descriptor, proc: proc)
    else { return }
    let isLocked = [path, path + "/LOCK"].contains { file in
      var status = stat()
      return stat(file, &status) == 0 && locks.contains(UInt64(status.st_ino), on: mount.device)
    }
    let namespace = try? FileManager.default.destinationOfSymbolicLink(
      atPath: proc + "/self/ns/pid")
    if isLocked {
      let digits = text(of: path + "/LOCK")?.prefix { $0.isASCII && $0.isNumber } ?? ""
      self = .process(digits.isEmpty ? "a process" : "process \(digits)")
    } else if namespace == Self.wholeMachine, mount.isLocal, SystemFile(descriptor).unlock() {
      self = .absent
    }
  }

  private static func mount(of descriptor: Int32, proc: String) -> FileLocks.Mount? {
    let mark = "mnt_id:"
    guard let lines = text(of: "\(proc)/self/fdinfo/\(descriptor)")?.split(separator: "\n"),
      let mount = lines.first(where: { $0.hasPrefix(mark) })?.dropFirst(mark.count),
      let number = mount.split(whereSeparator: \.isWhitespace).first,
      let mounts = text(of: proc + "/self/mountinfo")
    else { return nil }
    return FileLocks.Mount(number, in: mounts)
  }
}

private func text(of file: String) -> String? { try? String(contentsOfFile: file, encoding: .utf8) }
