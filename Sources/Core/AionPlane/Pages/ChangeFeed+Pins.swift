import AionCatalog
import AionModel
import Synchronization

// The pins of a control plane in this process. A caller that pages by `next` holds nothing but
// bytes, and may stop at any page. There is no clock here, so its pin is dropped once the history
// of changes no longer reaches back to its last page.
extension ChangeFeed {
  private static var mostPinnedStates: Int { 16 }

  func pinnedState(at index: LogIndex) -> ClusterSnapshot? {
    state.withLock { $0.pins.state(at: index) }?.state
  }

  /// Keeps the state for the next page of a listing, or lets it go after the last.
  ///
  /// - Parameter ticket: Nil for the first page.
  /// - Returns: The ticket for the next page.
  func pin(_ listed: ClusterSnapshot, under ticket: UInt64?, isFinished: Bool) -> UInt64? {
    guard ticket != nil || !isFinished else { return nil }
    return state.withLock { state in
      if ticket == nil { state.lastTicket += 1 }
      let key = PinTable.Key(client: ChangeOrigin(), ticket: ticket ?? state.lastTicket)
      guard !isFinished, !state.isClosed else {
        state.dropPins { $0.key == key }
        return nil
      }
      let present = max(state.through, listed.applied)
      state.free(
        state.pins.keep(listed, for: key, ticket == nil ? .begun : .continued, beside: present))
      state.oldestPinRead = min(state.oldestPinRead ?? present, present)
      if let index = state.pins.leastRecentState(beyond: Self.mostPinnedStates) {
        state.dropPins { $0.index == index }
      }
      return key.ticket
    }
  }
}

extension ChangeFeed.State {
  @inline(__always)
  mutating func dropOutdatedPins() {
    guard let oldestPinRead, oldestPinRead.next < history.start else { return }
    dropPins { [start = history.start] in $0.readBeside.next < start }
  }

  mutating func dropPins(where isDropped: (PinTable.Pin) -> Bool) {
    free(pins.drop(where: isDropped))
    oldestPinRead = pins.oldestRead
  }

  /// To free an old state may take long, and the caller may be the thread that applies the log.
  fileprivate func free(_ states: consuming [PinTable.HeldState]) {
    if !states.isEmpty { releaseElsewhere(states) }
  }
}
