import AionCatalog
import AionModel

/// Commands from feature level 8 on, about two indexes and a few keys under their prefix.
///
/// The values have few different fields, so the unique index refuses many writes and build steps.
struct IndexCommands {
  private static let prefix: [UInt8] = [4, 4]
  private static let indexes = [
    IndexDefinition(prefix: prefix, fields: [.init(name: [0x61])], isUnique: true),
    IndexDefinition(prefix: prefix, fields: [.init(name: [0x62], isOptional: true)]),
  ]

  func batch(at now: WallTime, level: FeatureLevel, _ generator: inout SplitMix64) -> CommandBatch {
    if level >= .guardsIndexes, generator.below(20) == 0 {
      return CommandBatch(.dropUnfinishedIndex(generator.one(of: Self.indexes)))
    }
    return CommandBatch((0..<generator.number(in: 1...3)).map { _ in command(at: now, &generator) })
  }

  private func command(at now: WallTime, _ generator: inout SplitMix64) -> Command {
    let key = Self.prefix + [UInt8(generator.below(4))]
    let optional = generator.one(of: ["", #","b":1"#, #","b":"x""#])
    let value = Array(#"{"a":\#(generator.below(5))\#(optional)}"#.utf8)
    switch generator.below(20) {
    case 0...4: return .buildIndex(generator.one(of: Self.indexes))
    case 5: return .dropIndex(generator.one(of: Self.indexes))
    case 6: return .deleteMetadata(key)
    case 7, 8: return .deleteMetadataRange(from: key, before: Self.prefix + [3])
    case 9: return .putExpiring(key, value: value, expiry: .at(now))
    default: return .putMetadata(key, value: value)
    }
  }
}
