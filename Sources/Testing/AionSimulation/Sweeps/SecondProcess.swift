import AionLog
import AionModel
import AionNode
import CSecondProcess

/// Has another process apply the same commands. Swift seeds `Hasher`, and with it the order of sets
/// and dictionaries, once for each process: all members of one world agree on them.
///
/// The question is the mangled name of the state machine, and each command as hexadecimal digits.
/// The answer is the digest after each command, and a hash of the last state's snapshot. Each is a
/// line.
enum SecondProcess {
  static func compare(_ machine: (some StateMachine).Type, after writes: [[UInt8]]) -> Violation? {
    guard aion_has_second_process() else { return nil }
    guard let name = _mangledTypeName(machine), _typeByName(name) == machine, !name.contains("$")
    else {
      return Violation(
        .determinism, "another process cannot find \(machine); do not make it private")
    }
    let question = ([name] + writes.map(\.hexadecimal)).joined(separator: "\n")
    let stopped = Violation(
      .determinism, "a second process did not start, or \(machine) has stopped it")
    guard let second = ask(question) else { return stopped }
    if second == lines(of: machine, after: writes) { return nil }
    // Only this process has run `main`, which may have configured the state machine. So the others
    // are compared among themselves.
    for _ in 0..<furtherProcesses {
      guard let further = ask(question) else { return stopped }
      if let place = zip(second, further).map({ $0 == $1 }).firstIndex(of: false) {
        return difference(at: place, after: writes)
      }
    }
    return nil
  }

  /// A set of two elements has the same order in all of them once in 4,096 times.
  private static let furtherProcesses = 12

  private static func ask(_ question: String) -> [String]? {
    guard let text = aion_ask_second_process(question) else { return nil }
    defer { aion_free_answer(text) }
    return String(cString: text).split(separator: "\n").map(String.init)
  }

  private static func difference(at place: Int, after writes: [[UInt8]]) -> Violation {
    Violation(
      .determinism,
      """
      another process has another \
      \(place < writes.count ? "digest after command \(place + 1)" : "snapshot"), so a directory \
      would not open again; use neither Hasher nor the order of a Set or a Dictionary
      """
    )
  }

  fileprivate static func lines<Machine: StateMachine>(
    of _: Machine.Type, after writes: [[UInt8]]
  ) -> [String] {
    var machine = Machine()
    var lines: [String] = []
    for (place, bytes) in writes.enumerated() {
      if let command = try? Machine.decode(bytes) {
        _ = machine.apply(command, at: LogIndex(UInt64(place + 1)))
      }
      lines.append("\(Machine.summary(of: machine.view).digest)")
    }
    var records: [UInt8] = []
    try? Machine.encode(machine.view) { chunk, _ in records += chunk }
    return lines + ["\(TableRouting.hash(of: records))"]
  }
}

/// CSecondProcess calls it in the second process.
@_cdecl("aion_answer_first_process")
package func _answerFirstProcess(_ question: UnsafePointer<CChar>) {
  let lines = String(cString: question).split(separator: "\n", omittingEmptySubsequences: false)
  guard let machine = _typeByName(String(lines[0])) as? any StateMachine.Type else { return }
  let writes = lines.dropFirst().map { [UInt8](hexadecimal: $0.utf8) ?? [] }
  aion_write_answer(SecondProcess.lines(of: machine, after: writes).joined(separator: "\n"))
}
