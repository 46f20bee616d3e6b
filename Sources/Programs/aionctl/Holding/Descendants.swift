import AionFiles

#if os(Linux)
  import CLinuxFiles
#endif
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

/// Finds the processes that a command has started, in whatever process group.
///
/// `timeout` and a shell with job control give their work a group of its own, which a signal to the
/// command's group misses. `su -c` even starts a session for it. So a session belongs to the
/// command if its leader's parent does. A daemon's parent has ended, and it is left alone.
///
/// Linux lists all processes in `/proc`. Other systems have no such list, so nothing is found.
struct Descendants {
  private struct Process {
    var id: pid_t
    var state: Substring
    var parent: pid_t
    var group: pid_t
    var session: pid_t
  }

  /// Children that are not the command's, such as the reader in `> >(tee log)`.
  private var foreign: Set<pid_t>
  /// A session stays in this set, because a signal may end its leader's parent before its work.
  private var sessions: Set<pid_t> = [getsid(0)]

  /// Make it before the command starts.
  init() {
    #if os(Linux)
      // Otherwise a process whose parent has ended would no longer descend from this one.
      aion_adopt_orphans()
    #endif
    foreign = Set(Self.processes().filter { $0.parent == getpid() }.map(\.id))
  }

  mutating func ignore(_ child: pid_t) { foreign.insert(child) }

  /// The groups that have a living descendant.
  ///
  /// - Parameter isRunning: Whether to leave out the processes that are stopped.
  mutating func groups(onlyRunning isRunning: Bool = false) -> Set<pid_t> {
    let children = Dictionary(grouping: Self.processes(), by: \.parent)
    var (groups, open) = (Set<pid_t>(), children[getpid()] ?? [])
    while let process = open.popLast() {
      guard !foreign.contains(process.id), process.group != getpgrp() else { continue }
      // This process is the parent of orphans too.
      if process.session == process.id, process.parent != getpid() { sessions.insert(process.id) }
      guard sessions.contains(process.session) else { continue }
      open += children[process.id] ?? []
      if process.state != "Z", !isRunning || process.state != "T" { groups.insert(process.group) }
    }
    return groups
  }

  private static func processes() -> [Process] {
    let names = (try? FileManager.default.contentsOfDirectory(atPath: "/proc")) ?? []
    return names.compactMap { name in
      guard let id = pid_t(name),
        let bytes = try? SystemFile.contents(of: "/proc/\(id)/stat", stoppingAbove: 4_096),
        // The program's name is in parentheses, and may contain any character.
        let end = bytes.lastIndex(of: UInt8(ascii: ")")),
        case let fields = String(decoding: bytes[end...], as: UTF8.self).split(separator: " "),
        fields.count > 4, let parent = pid_t(fields[2]), let group = pid_t(fields[3]),
        let session = pid_t(fields[4])
      else { return nil }
      return Process(id: id, state: fields[1], parent: parent, group: group, session: session)
    }
  }
}
