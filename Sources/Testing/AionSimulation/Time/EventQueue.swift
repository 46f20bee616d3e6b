/// Future events, in the order of their times. Events of the same time come in the order in which
/// they were added.
package struct EventQueue<Event> {
  private struct Waiting {
    let time: Moment
    let number: Int
    /// The index of the event. So the elements of the heap stay small.
    let place: Int

    func precedes(_ other: Waiting) -> Bool {
      time != other.time ? time < other.time : number < other.number
    }
  }

  /// A binary heap: the children of the element at `n` are at `2n + 1` and `2n + 2`.
  private var heap: [Waiting] = []
  private var added = 0
  private var events: [Event?] = []
  private var free: [Int] = []

  package init() {}

  package mutating func add(_ event: Event, at time: Moment) {
    heap.append(Waiting(time: time, number: added, place: keep(event)))
    added += 1
    var place = heap.count - 1
    while place > 0, heap[place].precedes(heap[(place - 1) / 2]) {
      heap.swapAt(place, (place - 1) / 2)
      place = (place - 1) / 2
    }
  }

  package mutating func next() -> (time: Moment, event: Event)? {
    guard let first = heap.first else { return nil }
    let last = heap.removeLast()
    if !heap.isEmpty {
      heap[0] = last
      sink()
    }
    guard let event = events[first.place].take() else { return nil }
    free.append(first.place)
    return (first.time, event)
  }

  private mutating func keep(_ event: Event) -> Int {
    guard let place = free.popLast() else {
      events.append(event)
      return events.count - 1
    }
    events[place] = event
    return place
  }

  private mutating func sink() {
    var place = 0
    while 2 * place + 1 < heap.count {
      var child = 2 * place + 1
      if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
      guard heap[child].precedes(heap[place]) else { return }
      heap.swapAt(place, child)
      place = child
    }
  }
}
