import AionCatalog
import AionMetadata
import AionModel
package import AionText

/// One line of a summary.
package struct ChangeBurst {
  let source: ChangeBursts.Source
  let first: ChangeBursts.Event
  let last: ChangeBursts.Event
  let count: Int
  let under: [UInt8]?
  let except: [UInt8]?
  /// Whether its author has also made such changes for another reason.
  var needsReason = false

  /// The indexes have no commas, and the key is as it is stored, so that both can be copied into a
  /// command.
  package var words: String {
    let entries = first.index == last.index ? "\(first.index)" : "\(first.index) to \(last.index)"
    let key = "\"\(first.edits.first.bytes.escaped)\""
    let place = [(" under ", under), (" outside ", except)]
      .compactMap { word, prefix in prefix.map { "\(word)\"\($0.escaped)\"" } }.joined()
    let keys = count == 1 ? key : "\(grouped(count)) times\(place), first \(key)"
    return "\(entries)  \(first.time?.known ?? "")  \(source.kind.rawValue) \(keys)"
      + ChangeOrigin.words(source.origin?.author, source.origin?.briefCause)
  }

  /// - Parameter undo: The result of `undo(of:from:)`.
  package func fields(undo: String?) -> JSONValue {
    JSONValue(fields: [
      "from": .unsigned(first.index.rawValue), "to": .unsigned(last.index.rawValue),
      "since": first.time?.known.map { .text($0) }, "until": last.time?.known.map { .text($0) },
      "change": .text(source.kind.rawValue), "count": .number(Int64(count)),
      "under": under.map { .text($0.escaped) }, "except": except.map { .text($0.escaped) },
      "firstKey": .text(first.edits.first.bytes.escaped), "author": source.origin?.author?.fields,
      "cause": source.origin?.briefCause.map { .text($0) }, "undo": undo.map { .text($0) },
    ])
  }

  /// Selects the entries that it counts, and no others.
  package var selection: ChangeSelection {
    let isSingle = first.index == last.index
    let author = source.origin?.author?.description ?? ChangeSelection.unknownAuthor
    var selection = ChangeSelection(
      from: .index(first.index), through: .index(last.index), by: isSingle ? nil : author)
    if !isSingle || source.kind == .expired { selection.change = source.kind }
    guard !isSingle else { return selection }
    if needsReason { selection.reason = source.origin?.briefCause?.shown ?? "" }
    (selection.under, selection.except) = (under, except)
    return selection
  }

  /// The command that takes back its entries; nil if the log has lost them.
  ///
  /// - Parameters:
  ///   - keys: The arguments that name the keys of the history.
  ///   - log: The arguments that name the directory.
  package func undo(of keys: String, from log: String) -> String? {
    guard !source.isInferred else { return nil }
    let (selection, id) = (selection, source.database)
    let options = [
      ("database", id.isCluster ? nil : "\(id.rawValue)"), ("from", "\(first.index)"),
      ("to", "\(last.index)"), ("change", selection.change?.rawValue),
      ("under", selection.under?.escaped), ("except", selection.except?.escaped),
      ("author", selection.author), ("reason", selection.reason),
    ].compactMap { name, value in value.map { "--\(name) \(shellWord($0))" } }
    return (["aionctl metadata undo", keys] + options + [log]).filter { !$0.isEmpty }
      .joined(separator: " ")
  }
}
