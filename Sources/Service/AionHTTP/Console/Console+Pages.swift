import AionCatalog
import AionModel
import AionRPC

extension Console {
  /// A list that is too long for one view.
  struct PagedList<Key: Sendable> {
    /// Such as "keys".
    let noun: String
    /// Of its first page, with a `?` or `&amp;` at its end.
    let address: HTML
    var parameter = "after"
    let key: Form<Key>
    /// What is left to list from a position on.
    let rest: (Key?) -> any ListedRange
  }

  /// The page of a list that the request asks for. Further pages show the state of the first.
  ///
  /// - Parameter rows: Renders the page from a console that has that state, and says where the next
  ///   page begins.
  func page<Key>(
    of list: PagedList<Key>, _ rows: (Console, Key?) -> (table: HTML, next: Key?)
  ) throws -> HTML {
    let form = list.key.position
    func link(to key: Key, _ mark: ListingMark?, _ words: String) -> HTML {
      let position = form.text(of: Position(key: key, mark: mark)) ?? ""
      return "<a href=\"\(list.address)\(list.parameter)=\(query: position)\">\(words)</a>"
    }
    let position = try take(list.parameter, form)
    // The leader renders the views for all members, and counts them as one client.
    let pins = source.pins.account(of: ChangeOrigin())
    let listed = position?.mark.flatMap { pins.state(at: $0.readAt) } ?? state
    var notice: HTML = ""
    if let position, let mark = position.mark {
      let again: HTML = "<a href=\"\(list.address)\">List again</a>"
      guard (try? mark.check(list.rest(position.key), in: listed)) != nil else {
        let onward = link(to: position.key, nil, "begin here")
        return .note("The \(list.noun) have changed since the first page. \(again), or \(onward).")
      }
      notice = .note("This list shows index \(mark.index), as its first page did. \(again)")
    }
    let console = Console(
      source: source, target: target, status: status, watch: watch, state: listed)
    let (table, next) = rows(console, position?.key)
    // The view may be refreshed, so also its last page needs the state.
    if next != nil || position?.mark != nil {
      pins.keep(listed, forList: target.path, after: position?.mark?.readAt, isFinished: false)
    }
    guard let next else { return "\(notice)\(table)" }
    let mark = ListingMark(after: position?.mark, rest: list.rest(next), in: listed)
    return "\(notice)\(table)\(HTML.note(link(to: next, mark, "Further \(list.noun)")))"
  }
}
