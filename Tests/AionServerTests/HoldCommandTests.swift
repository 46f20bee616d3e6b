import AionModel
import AionPlane
import AionRPC
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

@Suite("aionctl hold", .serialized, .timeLimit(.minutes(10)))
struct HoldCommandTests {
  enum Fault: CaseIterable { case killed, frozen, cutOff }

  private let key = Array("job".utf8)

  private func withGroup(
    of count: Int = 1, _ body: (ClusterRig, RemoteControlPlane) async throws -> Void
  ) async throws {
    try await ClusterRig.run(founders: count, hostility: count > 1 ? .network : []) { rig in
      try await withRemoteControlPlane(rig.client) { plane in
        try await keepLooking(for: "the level") { try await plane.status().featureLevel == .newest }
        try await body(rig, plane)
      }
    }
  }

  /// - Parameter member: The only one that it and its script reach.
  private func hold(
    ttl: String = "1d", killAfter: String = "1s", at member: Int = 1, of rig: ClusterRig,
    _ script: String
  ) throws -> StartedProgram {
    try StartedProgram(
      "aionctl",
      ["hold", "job", "--ttl", ttl, "--kill-after", killAfter, "--", "sh", "-c", script],
      environment: environment(for: member, of: rig))
  }

  private func environment(for member: Int, of rig: ClusterRig) throws -> [String: String] {
    [
      "AIONCTL_SERVERS": "\(rig.addresses[member - 1])", "AIONCTL_RELAY": "true",
      "CTL": try #require(ProgramPath.find("aionctl")),
    ]
  }

  @Test("It gives the command its fence, passes its exit status on, and hands over")
  func running() async throws {
    try await withGroup { rig, plane in
      let fenced = #"$CTL metadata put a 1 --if "$AION_HOLD_KEY=$AION_HOLD_INDEX" && exit 7"#
      for (script, status) in [(fenced, 7), ("true", 0), ("kill -9 $$", 137)] as [(String, Int32)] {
        let ended = try await hold(of: rig, script).end()
        #expect(ended.exitCode == status, "\(script): \(ended.errors)")
      }
      let missing = try await Ended(
        "aionctl", ["hold", "job", "--", "no-such-program"],
        environment: environment(for: 1, of: rig))
      #expect(missing.exitCode == 127)
      #expect(try await plane.metadata(key) == nil)
    }
  }

  @Test("The command gets its arguments byte for byte, and may be a script without #!")
  func asInShell() async throws {
    try await withGroup { rig, _ in
      let script = #"""
        echo 'printf %s "$1" | od -An -tx1' >"$0"; chmod +x "$0"
        $CTL hold job -- "$0" "$(printf 'a\377')"; echo $?
        $CTL metadata get -- "$(printf 'a\377')"; echo $?
        """#
      let ended = try await Ended(
        "sh", ["-c", script, "\(rig.folder)/script"], environment: environment(for: 1, of: rig))
      let words = ended.output.split(whereSeparator: \.isWhitespace)
      #expect(words == ["61", "ff", "0", "64"], "\(ended.errors)")
    }
  }

  @Test("Every write of metadata needs the hold, and each hold around it, unless it is unfenced")
  func fencedByDefault() async throws {
    try await withGroup { rig, plane in
      let writes = """
        $CTL metadata put a 1 >/dev/null; echo $?
        $CTL metadata delete job --unfenced
        $CTL metadata put a 2; echo $?
        $CTL metadata delete a; echo $?
        $CTL metadata delete --prefix a --yes; echo $?
        echo '{"key":"a","text":"3"}' | $CTL metadata import - --replace; echo $?
        $CTL metadata room 512MiB; echo $?
        $CTL metadata get a
        """
      let file = "\(rig.folder)/writes"
      try Data(writes.utf8).write(to: URL(filePath: file))
      for script in ["sh \(file)", "$CTL hold inner --ttl 1d -- sh \(file)"] {
        let ended = try await hold(killAfter: "1h", of: rig, "trap '' TERM; " + script).end()
        #expect(ended.output.split(separator: "\n") == ["0", "1", "1", "1", "1", "1", "1"])
        #expect(ended.errors.ranges(of: "it has ended, or another").count == 5, "\(ended.errors)")
      }
      #expect(try await plane.metadata(Array("a".utf8))?.value == Array("1".utf8))
    }
  }

  @Test(
    "A hold inside the same hold is refused, and so is --fenced outside any",
    arguments: [
      ("$CTL hold job -- true", 1, "would wait for itself"),
      ("$CTL hold inner -- $CTL hold job -- true", 1, "would wait for itself"),
      (
        "unset AION_HOLD_KEY AION_HOLD_INDEX AION_HOLD_CLUSTER; $CTL metadata put a 1 --fenced", 64,
        "needs the variables"
      ),
    ] as [(String, Int32, String)])
  func refused(script: String, status: Int32, reason: String) async throws {
    try await withGroup { rig, _ in
      let ended = try await hold(of: rig, script).end()
      #expect(ended.exitCode == status)
      #expect(ended.errors.contains(reason))
    }
  }

  @Test("A signal goes to the command, or ends the wait without running it")
  func signals() async throws {
    try await withGroup { rig, plane in
      // A `sleep` that began later could miss the signal, and would keep the output open.
      let holder = try hold(
        of: rig, "sleep 3600 & trap 'exit 9' TERM; $CTL metadata put up 1; wait")
      try await keepLooking(for: "the command") { try await plane.metadata([117, 112]) != nil }
      let waiter = try hold(of: rig, "echo ran")
      waiter.signal(SIGTERM)
      #expect(try await waiter.end().output == "")
      holder.signal(SIGTERM)
      #expect(try await holder.end().exitCode == 9)
      #expect(try await plane.metadata(key) == nil)
    }
  }

  @Test("After the command's end, a signal ends the wait for a group that is gone")
  func signalWithoutGroup() async throws {
    try await withGroup { rig, _ in
      let started = "\(rig.folder)/started"
      let holder = try hold(of: rig, ": >\(started); exec sleep 3600")
      try await keepLooking(for: "the command") { FileManager.default.fileExists(atPath: started) }
      try rig.kill(1)
      // The first signals go to the command.
      try await keepLooking(for: "the end of aionctl") {
        holder.signal(SIGTERM)
        return !holder.isRunning
      }
      #expect(try await holder.end().exitCode == SIGTERM)
      // The test's own client closes its session there.
      try rig.start(1)
    }
  }

  /// `cat` ends only when the last process that has its pipe does.
  @Test(
    "No process of the command outlives the hold, or aionctl",
    arguments: [
      ("1h", #"trap "" TERM; $CTL metadata delete job"#, "75"),
      ("1h", "$CTL metadata count >/dev/null; kill -9 $PPID", "137"),
      ("1h", "sleep 3600 & exit 3", "3"),
      ("1h", #"trap "" TERM; sleep 3600 & trap - TERM; kill $PPID; wait"#, "143"),
    ])
  func ending(ttl: String, script: String, status: String) async throws {
    try await expectEnd(ttl: ttl, script: script, status: status)
  }

  @Test(
    "Nor does work in another process group, as under timeout", .linux,
    arguments: [
      ("1h", #"timeout 1h sh -c "$CTL metadata delete job; sleep 3600""#, "75"),
      ("1h", #"timeout 1h sh -c "$CTL metadata count >&2; kill -9 $PPID; sleep 3600""#, "137"),
      ("1h", #"timeout 1h sh -c "kill $PPID; sleep 3600""#, "143"),
      ("1h", "(timeout 1h sleep 3600 &); $CTL metadata count >&2; exit 3", "3"),
      ("1h", "(timeout 1h sleep 3600 &); $CTL metadata count >&2; kill -9 $PPID", "137"),
    ])
  func otherGroups(ttl: String, script: String, status: String) async throws {
    try await expectEnd(ttl: ttl, script: script, status: status)
  }

  @Test(
    "Nor does work in a session whose leader's parent waits for it, as under su", .linux,
    arguments: [
      (#"setsid -fw sh -c "$CTL metadata delete job; sleep 3600""#, "75"),
      (#"setsid -fw sh -c "trap \"\" TERM; $CTL metadata delete job; sleep 3600""#, "75"),
      (#"setsid -fw sh -c "kill $PPID; sleep 3600""#, "143"),
    ])
  func otherSessions(script: String, status: String) async throws {
    try await expectEnd(ttl: "1h", script: script, status: status)
  }

  @Test("The command gets its environment byte for byte")
  func bytes() async throws {
    try await withGroup { rig, _ in
      let line = #"NAME=$(printf 'a\377') $CTL hold job -- sh -c 'printf %s "$NAME"'"#
      let ended = try await Program.run(
        "sh", ["-c", line], environment: environment(for: 1, of: rig))
      #expect(ended.outputBytes == [0x61, 0xFF])
    }
  }

  private func expectEnd(ttl: String, script: String, status: String) async throws {
    try await withGroup { rig, _ in
      let line =
        "{ $CTL hold job --ttl \(ttl) -- sh -c '\(script); sleep 3600; :'; echo $?; } | cat"
      let ended = try await Ended("sh", ["-c", line], environment: environment(for: 1, of: rig))
      #expect(ended.output == status + "\n", "\(ended.errors)")
    }
  }

  @Test("Rivals are told to wait for --kill-after, too")
  func storedTTL() async throws {
    try await withGroup { rig, _ in
      let ended = try await hold(ttl: "1m", killAfter: "7s", of: rig, "$CTL metadata get job").end()
      #expect(ended.output.contains(#""ttlMillis":67000"#), "\(ended.errors)")
    }
  }

  @Test("What the command has started may finish under the hold")
  func finishing() async throws {
    try await withGroup { rig, plane in
      let script = """
        {
          while kill -0 $$; do :; done
          $CTL metadata put late 1 --if job=$AION_HOLD_INDEX
          $CTL metadata put status $?
        } &
        """
      let holder = try StartedProgram(
        "aionctl", ["hold", "job", "--kill-after", "1h", "--", "sh", "-c", script],
        environment: environment(for: 1, of: rig))
      func status() async throws -> [UInt8]? {
        try await plane.metadata(Array("status".utf8))?.value
      }
      try await keepLooking(for: "the late write") { try await status() != nil }
      #expect(try await status() == Array("0".utf8))
      // If no process collects the ended child, aionctl would wait for all of --kill-after.
      holder.signal(SIGKILL)
      _ = try await holder.end()
    }
  }

  @Test("A fence is refused outside a hold, and by a restored cluster that still has its key")
  func fenceAfterRestore() async throws {
    try await withGroup { rig, _ in
      let script = """
        $CTL metadata put a 1 --fenced >/dev/null && $CTL snapshot save \(rig.folder)/backup >&2 &&
          echo $(env | grep ^AION_HOLD_)
        """
      let holder = try await hold(of: rig, script).end()
      try #require(holder.exitCode == 0, "\(holder.errors)")
      try rig.restore(from: "\(rig.folder)/backup")
      func run(_ line: String) async throws -> Ended {
        let exports = "export \(holder.output)"
        return try await Ended(
          "sh", ["-c", exports + line], environment: environment(for: 1, of: rig))
      }
      try await keepLooking(for: "the restored key of the hold") {
        try await run("$CTL metadata put b 1 --unfenced --if job=$AION_HOLD_INDEX").exitCode == 0
      }
      for write in ["put a 2", "delete a"] {
        let late = try await run("$CTL metadata \(write)")
        #expect(late.exitCode != 0)
        #expect(late.errors.contains("cluster"))
        let outside = try await run("unset AION_HOLD_CLUSTER; $CTL metadata \(write) --fenced")
        #expect(outside.exitCode == 64, "\(outside.errors)")
      }
      #expect(try await run("$CTL metadata get a").output.hasPrefix("1"))
    }
  }

  @Test(
    "No fenced write of a former holder commits, also if the leader is lost",
    arguments: Fault.allCases)
  func fencing(after fault: Fault) async throws {
    try await withGroup(of: 3) { rig, plane in
      let leader = try await rig.leader()
      let others = rig.numbers.filter { $0 != leader }
      let start = try await plane.answer(to: .versions).index.next
      let ended = "\(rig.folder)/ended"
      let script = """
        trap ': >\(ended); exit 1' TERM
        while :; do
          $CTL metadata put step $AION_HOLD_INDEX ||
            $CTL metadata put refused 1 --unfenced
        done
        """
      func step() async throws -> [UInt8]? { try await plane.metadata(Array("step".utf8))?.value }
      // On a busy machine a holder may lose its hold without any fault.
      let former = try hold(ttl: "4s", at: others[0], of: rig, script)
      try await keepLooking(for: "a write") { try await step() != nil || !former.isRunning }
      let fence = try await step()
      switch fault {
      case .killed: former.signal(SIGKILL)
      case .frozen: former.signal(SIGSTOP)
      case .cutOff: try rig.isolate(others[0])
      }
      let rival = try hold(at: others[1], of: rig, script)
      if fault != .cutOff { try rig.restart(leader) }
      try await keepLooking(for: "the rival's write") { try await step() != fence }
      if fault == .frozen {
        try await keepLooking(for: "a late write of the frozen holder's command") {
          try await plane.metadata(Array("refused".utf8)) != nil || !former.isRunning
            || FileManager.default.fileExists(atPath: ended)
        }
      }
      try rig.heal()
      former.signal(SIGCONT)
      let possible: [Int32?] = fault == .killed ? [SIGKILL, 75] : [75]
      let status = try await former.end().exitCode
      #expect(possible.contains(status))
      rival.signal(SIGTERM)
      _ = try await rival.end()
      try await checkFences(from: start, on: plane)
    }
  }

  /// Each write of the log must have the fence of the holder at that place.
  private func checkFences(from start: LogIndex, on plane: RemoteControlPlane) async throws {
    let end = try await plane.putMetadata([0], value: [])
    var fences: [String] = []
    for try await change in plane.metadataChanges(prefix: [], from: start) {
      for edit in change.edits {
        if edit.key == key { fences.append(edit.value == nil ? "none" : "\(change.index)") }
        if edit.key == Array("step".utf8) {
          #expect(edit.value == fences.last.map { Array($0.utf8) })
        }
      }
      if change.index == end { break }
    }
    #expect(fences.count { $0 != "none" } >= 2)
  }
}
