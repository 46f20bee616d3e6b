package import AionCatalog
package import AionModel

/// Chooses entries of the log by their indexes, their times and their author.
package struct ChangeSelection: Sendable {
  /// The first entry; nil for the oldest one that the directory has.
  package var first: Moment?
  /// The last entry; nil for the newest one.
  package var last: Moment?
  /// Words of the author's name, role, credential or address.
  package let author: String?
  /// The last origin that was compared with `author`. Most entries have that of the one before.
  private var compared: (origin: ChangeOrigin, isMatch: Bool)?

  package init(from first: Moment? = nil, through last: Moment? = nil, by author: String? = nil) {
    self.first = first
    self.last = last
    self.author = author
  }

  /// Why it can select nothing; nil if it can.
  package var complaint: String? {
    if author == "" { return "--author is empty; give it a name, or leave it out" }
    let isEmpty =
      switch (first, last) {
      case (.index(let first)?, .index(let last)?): first > last
      case (.time(let first)?, .time(let last)?): first > last
      default: false
      }
    return isEmpty ? "the first entry (--from) is after the last one (--to)" : nil
  }

  /// The newest moment before the first entry.
  var start: Moment? {
    switch first {
    case nil: nil
    case .index(let index)?: .index(max(index, LogIndex(1)).previous)
    case .time(let time)?: .time(time - .nanoseconds(1))
    }
  }

  package func isAfterLast(_ index: LogIndex, at time: WallTime?) -> Bool {
    switch last {
    case nil: false
    case .index(let last)?: index > last
    case .time(let last)?: time ?? .epoch > last
    }
  }

  package func isBeforeFirst(_ index: LogIndex, at time: WallTime?) -> Bool {
    switch first {
    case nil: false
    case .index(let first)?: index < first
    case .time(let first)?: time ?? .epoch < first
    }
  }

  package mutating func accepts(_ origin: ChangeOrigin?) -> Bool {
    guard let author else { return true }
    guard let origin else { return false }
    if compared?.origin != origin { compared = (origin, origin.author?.isCalled(author) == true) }
    return compared?.isMatch == true
  }

  package mutating func accepts(_ event: ObjectEvent) -> Bool {
    !isBeforeFirst(event.index, at: event.time) && !isAfterLast(event.index, at: event.time)
      && accepts(ChangeOrigin(author: event.author))
  }
}
