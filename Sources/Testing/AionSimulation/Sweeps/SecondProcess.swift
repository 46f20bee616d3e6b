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
    guard let text = aion_ask_second_process(question) else {
      return Violation(.determinism, "a second process did not start, or \(machine) has stopped it")
    }
    defer { aion_free_answer(text) }
    let (own, other) = (
      lines(of: machine, after: writes), String(cString: text).split(separator: "\n")
    )
    guard let place = own.indices.first(where: { $0 >= other.count || own[$0] != other[$0] }) else {
      return nil
    }
    return Violation(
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
public func _answerFirstProcess(_ question: UnsafePointer<CChar>) {
  let lines = String(cString: question).split(separator: "\n", omittingEmptySubsequences: false)
  guard let machine = _typeByName(String(lines[0])) as? any StateMachine.Type else { return }
  let writes = lines.dropFirst().map { line in
    let digits = line.compactMap(\.hexDigitValue)
    return stride(from: 0, to: digits.count, by: 2).map { UInt8(digits[$0] << 4 | digits[$0 + 1]) }
  }
  aion_write_answer(SecondProcess.lines(of: machine, after: writes).joined(separator: "\n"))
}
