// How a file changes on a disk in memory or in a simulation.
extension [UInt8] {
  /// Overwrites the bytes at `offset`. A gap before them reads as zeros.
  package mutating func overwrite(at offset: Int, with written: ArraySlice<UInt8>) {
    guard !written.isEmpty else { return }
    if count < offset + written.count { resize(to: offset + written.count) }
    replaceSubrange(offset..<(offset + written.count), with: written)
  }

  package mutating func resize(to size: Int) {
    if count > size {
      removeLast(count - size)
    } else {
      append(contentsOf: repeatElement(0, count: size - count))
    }
  }
}
