import AionCatalog
import AionModel
import AionText

/// A bound of a listing: the `next` of a page, or a plain key.
struct Position<Key: Sendable>: Sendable {
  let key: Key
  /// Nil for a plain key.
  var mark: ListingMark?
}

extension Form {
  /// The key, a separator that no key can have, and the mark.
  ///
  /// The name of a role or a policy can be any printable text, so those have another separator.
  var position: Form<Position<Value>> {
    let isName = (try? read(.text("a" + ListingMark.separator))) != nil
    let separator = isName ? "\u{1F}" : ListingMark.separator
    return Form<Position<Value>>(
      schema: schema["pattern"] == nil ? schema : Form<String>.text.schema,
      expected: "the next of a page, or \(expected)", sample: sample.map { Position(key: $0) },
      read: { content in
        if case .text(let text) = content,
          let (start, mark) = ListingMark.split(text, separator: separator),
          let key = try read(.text(start))
        {
          return Position(key: key, mark: mark)
        }
        return try read(content).map { Position(key: $0) }
      },
      write: { position in
        let key = text(of: position.key) ?? ""
        return .text(position.mark?.text(after: key, separator: separator) ?? key)
      })
  }
}
