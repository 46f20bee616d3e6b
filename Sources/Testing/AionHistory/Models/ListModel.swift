/// A list that only grows: `append v`; `read` → all values, in order.
///
/// Every list that a read has returned has a number, and so has each of its prefixes. All other
/// lists are one state, `beyond`, because no read distinguishes them.
package struct ListModel: SequentialModel {
  /// An operation. Lists and values are represented by their numbers.
  package enum Effect: Hashable, Sendable {
    case append(Int32)
    /// nil if the answer is not known.
    case read(Int32?)
  }

  private struct Longer: Hashable {
    var list: Int32
    var value: Int32
  }

  private var values = Interner<HistoryValue>()
  private var longer: [Longer: Int32] = [:]
  private var texts: [String] = ["[]"]
  /// For each list, the list without its last value, which has a lower number.
  private var shorter: [Int32] = [0]

  package let initialState: Int32 = 0
  private static let beyond: Int32 = -1

  /// The list is empty at first.
  package init() {}

  package mutating func effect(of operation: HistoryOperation) throws(HistoryFault) -> Effect {
    switch (operation.operation, operation.argument, operation.answer) {
    case ("append", let value, nil), ("append", let value, .nothing):
      return .append(values.number(of: value))
    case ("read", .nothing, nil): return .read(nil)
    case ("read", .nothing, .list(let list)): return .read(number(of: list))
    default: throw operation.unfit
    }
  }

  private mutating func number(of list: [HistoryValue]) -> Int32 {
    var number = initialState
    for value in list {
      let step = Longer(list: number, value: values.number(of: value))
      if let known = longer[step] {
        number = known
      } else {
        number = Int32(texts.count)
        longer[step] = number
        texts.append("[… \(value)]")
        shorter.append(step.list)
      }
    }
    return number
  }

  package func apply(_ effect: Effect, to state: Int32) -> Int32? {
    switch effect {
    case .append(let value):
      state == ListModel.beyond
        ? state : longer[Longer(list: state, value: value)] ?? ListModel.beyond
    case .read(let list): list == nil || list == state ? state : nil
    }
  }

  package func isRead(_ effect: Effect) -> Bool {
    if case .read = effect { true } else { false }
  }

  package func mark(of state: Int32) -> Int64? { Int64(state) }

  package func needs(_ effect: Effect) -> Int64? {
    if case .read(let list) = effect { list.map(Int64.init) } else { nil }
  }

  package func changes(_ effect: Effect) -> MarkChange {
    if case .read = effect { .none } else { .unknown }
  }

  /// Lists only grow.
  package func canReach(_ mark: Int64, from state: Int32) -> Bool {
    guard state != ListModel.beyond else { return false }
    var list = Int32(mark)
    while list > state { list = shorter[Int(list)] }
    return list == state
  }

  package var everyState: [Int32]? { [ListModel.beyond] + Array(0..<Int32(texts.count)) }

  package func describe(_ state: Int32) -> String {
    state == ListModel.beyond ? "a list that no client has read" : texts[Int(state)]
  }
}
