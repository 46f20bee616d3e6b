import AionModel

/// Future events, in the order of their times. Events of the same time come in the order in which
/// they were added.
package struct EventQueue<Event> {
  private struct Waiting: Comparable {
    let time: Moment
    let number: Int
    /// The index of the event. So the elements of the heap stay small.
    let place: Int

    static func < (left: Waiting, right: Waiting) -> Bool {
      left.time != right.time ? left.time < right.time : left.number < right.number
    }
  }

  private var heap = MinimumHeap<Waiting>()
  private var added = 0
  private var events: [Event?] = []
  private var free: [Int] = []

  package init() {}

  package mutating func add(_ event: Event, at time: Moment) {
    heap.insert(Waiting(time: time, number: added, place: keep(event)))
    added += 1
  }

  package mutating func next() -> (time: Moment, event: Event)? {
    guard let first = heap.removeFirst() else { return nil }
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
}
