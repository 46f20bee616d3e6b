import AionModel
import AionPlane

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

// Several stored texts decode to one `Date` (`StoredDate.texts`), and an index keeps them apart. A
// bound, or a date that is the last thing fixed, is widened to all of them. If a later field is
// fixed or bounded too, each text that is stored has a range of its own.

extension FieldIndex {
  /// Whether `ranges` reads rows.
  func readsForRanges(isBounded: Bool) -> Bool {
    fields.prefix(isBounded ? fixed.count : max(0, fixed.count - 1)).contains {
      $0.definition.kind == .date
    }
  }

  /// The rows within these bounds, in ascending order; usually one range, and never none.
  nonisolated(nonsending) func ranges(
    from lower: Next?, before upper: Next?, in source: any KeySource
  ) async throws(ClusterError) -> [IndexRange] {
    let index = try definition()
    func json(_ value: any Encodable) throws(ClusterError) -> [UInt8] {
      try StoredJSON.encode(value, at: index.prefix)
    }
    var values = try fixed.map(json)
    var bounds = try [lower, upper].map { bound throws(ClusterError) in
      try bound.map(json).map { index.texts(of: $0, inField: values.count)?.lowest ?? $0 }
    }
    if lower == nil, upper == nil, let last = values.last,
      let texts = index.texts(of: last, inField: values.count - 1)
    {
      values.removeLast()
      bounds = [texts.lowest, texts.end]
    }
    var starts: [[[UInt8]]] = [[]]
    for value in values {
      for start in exchange(&starts, with: []) {
        starts += try await index.storedTexts(of: value, after: start, in: source).map {
          start + [$0]
        }
      }
    }
    return try starts.map { start throws(ClusterError) in
      try index.entries(
        equalTo: Array(start.joined(separator: ",".utf8)), from: bounds[0], before: bounds[1],
        skipsMissing: skipsMissing)
    }
  }
}

extension IndexDefinition {
  /// Nil unless the value is a date, in a field with `:date`.
  fileprivate func texts(of json: [UInt8], inField number: Int) -> (lowest: [UInt8], end: [UInt8])?
  {
    guard fields.indices.contains(number), fields[number].kind == .date,
      let date: Date = try? StoredJSON.decode(json, at: prefix)
    else { return nil }
    return StoredDate(date: date).texts
  }

  /// The value, and the other texts of its date that rows have, in ascending order.
  ///
  /// - Parameter start: The values of the fields before it.
  nonisolated(nonsending) fileprivate func storedTexts(
    of value: [UInt8], after start: [[UInt8]], in source: any KeySource
  ) async throws(ClusterError) -> [[UInt8]] {
    guard let texts = texts(of: value, inField: start.count) else { return [value] }
    func positions(
      _ values: [[UInt8]], from lower: [UInt8]? = nil, before upper: [UInt8]? = nil
    ) throws(ClusterError) -> MetadataRange {
      let fixed = Array(values.joined(separator: ",".utf8))
      return try entries(equalTo: fixed, from: lower, before: upper, skipsMissing: true).positions
    }
    let all = try positions(start, from: texts.lowest, before: texts.end)
    let own = try positions(start + [value])
    var found: [[[UInt8]]] = [[], []]
    // It reads around the usual text, so that a transaction does not depend on the rows of that.
    for (side, range) in [all.before(own.start), all.from(own.end)].enumerated() {
      var rest = range
      while !rest.isEmpty,
        let row = try await source.collect(
          RangeListing(of: RangeQuery(rest, limit: 1)), by: self, readAs: nil
        ).first, let text = date(ofField: start.count, in: row.value)
      {
        found[side].append(text)
        rest = rest.from(try positions(start + [text]).end)
      }
    }
    return found[0] + [value] + found[1]
  }
}
