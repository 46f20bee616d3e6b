import AionLog
package import AionModel

extension SimulatedDisk {
  /// A place in a file that was synced.
  package struct Place {
    package var path: String
    package var offset: Int
  }

  /// The files that can be damaged: synced ones that are not empty.
  private var targets: [(path: String, contents: FileContents)] {
    contents.directories.keys.sorted().flatMap { directory in
      (contents.directories[directory]?.durable ?? [:]).sorted { $0.key < $1.key }
        .filter { !$0.value.durable.isEmpty && $0.value.isSynced }
        .map { (DiskContents.path(of: $0.key, in: directory), $0.value) }
    }
  }

  /// Flips one bit.
  package func rot(_ generator: inout SplitMix64, at now: Moment) -> Place? {
    contents.settle(by: now.onDisk)
    let targets = targets
    guard !targets.isEmpty else { return nil }
    let target = generator.one(of: targets)
    let offset = generator.below(target.contents.durable.count)
    let bit = UInt8(1) << UInt8(generator.below(8))
    target.contents.damage { $0[offset] ^= bit }
    return Place(path: target.path, offset: offset)
  }

  /// Overwrites one sector with the content of another, as a misdirected write does.
  ///
  /// The misdirected write is an old one, and its own sector has been written again since. So only
  /// the overwritten sector is lost.
  func misdirect(_ generator: inout SplitMix64, at now: Moment) -> Place? {
    contents.settle(by: now.onDisk)
    let sector = FileContents.FileChange.sector
    let sources = targets.filter { $0.contents.durable.count >= sector }
    guard !sources.isEmpty else { return nil }
    let source = generator.one(of: sources).contents
    let target = generator.one(of: sources)
    let from = generator.below(source.durable.count / sector) * sector
    let to = generator.below(target.contents.durable.count / sector) * sector
    var bytes = Array(source.durable[from..<(from + sector)])
    // Zeros over the newest log batch would look as if it had never been written. So the sector
    // contains the data of another program.
    for place in bytes.indices where bytes[place] == 0 {
      bytes[place] = UInt8(1 + generator.below(255))
    }
    target.contents.damage { $0.overwrite(at: to, with: bytes[...]) }
    return Place(path: target.path, offset: to)
  }
}
