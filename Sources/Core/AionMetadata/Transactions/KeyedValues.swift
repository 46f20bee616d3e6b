import AionCatalog

/// What a transaction knows about some keys, such as the values that it has read or written.
///
/// Most transactions have a few keys, and comparing those costs less than hashing them.
struct KeyedValues<Value> {
  typealias Entry = (key: MetadataKey, value: Value)

  private(set) var entries: [Entry] = []
  /// Empty while there are few entries.
  private var places: [MetadataKey: Int] = [:]

  private static var few: Int { 8 }

  /// Nil if it does not have the key.
  func value(of key: MetadataKey) -> Value? { place(of: key).map { entries[$0].value } }

  mutating func set(_ key: MetadataKey, to value: Value) {
    // Most keys are new, and then need to be hashed only once.
    if let place = places.isEmpty ? place(of: key) : places.updateValue(entries.count, forKey: key)
    {
      if !places.isEmpty { places[key] = place }
      return entries[place].value = value
    }
    if entries.isEmpty { entries.reserveCapacity(4) }
    entries.append((key, value))
    indexNewEntries()
  }

  mutating func removeAll(in range: MetadataRange) {
    entries.removeAll { range.contains($0.key) }
    places = [:]
    indexNewEntries()
  }

  private mutating func indexNewEntries() {
    guard entries.count > Self.few else { return }
    for place in places.count..<entries.count { places[entries[place].key] = place }
  }

  private func place(of key: MetadataKey) -> Int? {
    places.isEmpty ? entries.indices.first { entries[$0].key == key } : places[key]
  }
}
