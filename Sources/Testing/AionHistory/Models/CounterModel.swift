/// A sum: `add n` → nothing or the sum afterwards, `read` → the sum.
package struct CounterModel: SequentialModel {
  /// An operation with its answer; nil if the answer is not known.
  package enum Effect: Hashable, Sendable {
    case add(Int64, sum: Int64?)
    case read(Int64?)
  }

  package let initialState: Int64

  /// - Parameter initial: The sum before the first operation.
  package init(initial: Int64 = 0) { initialState = initial }

  package mutating func effect(of operation: HistoryOperation) throws(HistoryFault) -> Effect {
    let sum: Int64?
    switch operation.answer {
    case nil, .nothing: sum = nil
    case .number(let number): sum = number
    default: throw operation.unfit
    }
    switch (operation.operation, operation.argument) {
    case ("add", .number(let number)): return .add(number, sum: sum)
    case ("read", .nothing) where operation.answer != .some(.nothing): return .read(sum)
    default: throw operation.unfit
    }
  }

  package func apply(_ effect: Effect, to state: Int64) -> Int64? {
    switch effect {
    case .add(let number, let sum):
      sum == nil || sum == state &+ number ? state &+ number : nil
    case .read(let sum): sum == nil || sum == state ? state : nil
    }
  }

  package func isRead(_ effect: Effect) -> Bool {
    if case .read = effect { true } else { false }
  }

  package func mark(of state: Int64) -> Int64? { state }

  package func needs(_ effect: Effect) -> Int64? {
    switch effect {
    case .add(let number, let sum): sum.map { $0 &- number }
    case .read(let sum): sum
    }
  }

  package func changes(_ effect: Effect) -> MarkChange {
    switch effect {
    case .add(_, let sum): sum.map(MarkChange.to) ?? .unknown
    case .read: .none
    }
  }

  package func describe(_ state: Int64) -> String { "\(state)" }
}
