package import AionModel

/// What a command does with the keys of the metadata.
///
/// Several parts must know this before the command applies, or without its state. A read waits for
/// the unsettled writes of its keys. The role `keys` may use only keys under its prefixes. A
/// transaction reads its own writes, and a watcher's filter passes only changes under its prefix.
/// If one of these parts overlooked a command, a read would be stale, or a change would be missed.
/// So each command declares its keys, and each of these parts switches over the declaration.
///
/// For example, `deleteMetadataPrefix` of "a/" declares `.writes(.deleteAll(under:))`. So it needs
/// the right to write "a/", a read of "a/1" waits for it, and a read of "b/1" does not.
package enum CommandKeys: Hashable, Sendable {
  /// It uses no key, and changes only sessions or idempotency keys, which no read shows.
  case bookkeeping
  /// It uses no key, and may change anything else, such as tables, nodes or the feature level.
  case catalog
  /// It changes nothing, and its outcome depends on this part of the state.
  case reads(ReadScope)
  /// It changes these keys, and nothing else. It may also read them.
  case writes(KeyWrite)
  /// As `catalog`, and all keys of this database disappear.
  case dropsDatabase(DatabaseID)
  /// As `catalog`, and the keys of this dropped database come back.
  case undropsDatabase(DatabaseID)
  /// As `catalog`, and the keys that this dropped database has kept are deleted.
  case purgesDatabase(DatabaseID)
  /// It changes only the sequence with this name, which no read shows. It needs the right to write
  /// a key of that name.
  case drawsNumbers(MetadataKey)
  /// It changes an index of the keys under this prefix, and none of the keys. It counts as a write
  /// of the whole prefix, because it decides which writes are refused there.
  case changesIndex(under: MetadataKey)
}

/// A change of keys. Settling and rights need only its `span`.
///
/// A case also states all reasons for which its command can be refused: the command's feature
/// level, the length of the key or value, an unknown database, a full room, and an index other than
/// `expecting`. `mayRefuseHalfway` relies on that. So a command that has a further reason, or whose
/// value depends on the stored one, needs a case of its own. An index can refuse any write but an
/// expiry or a renewal.
package enum KeyWrite: Hashable, Sendable {
  case put(MetadataKey, value: [UInt8], expecting: LogIndex?)
  case delete(MetadataKey, expecting: LogIndex?)
  case deleteAll(under: MetadataKey)
  /// Also refused for a wrong expiry. Nil keeps the expiry that the key has.
  case putExpiring(MetadataKey, value: [UInt8], expecting: LogIndex?, KeyExpiry?)
  /// Also refused for a key that needs no renewal.
  case renew(MetadataKey, expecting: LogIndex)
  /// It may be skipped, and is never refused.
  case expire(MetadataKey)
  /// Also refused for a wrong expiry, and as `Addition.sum` says.
  case add(Addition)
  /// Also refused without a bound.
  case deleteRange(MetadataRange)

  /// No key outside of it changes.
  package var span: KeySpan {
    switch self {
    case .put(let key, _, _), .delete(let key, _), .putExpiring(let key, _, _, _),
      .renew(let key, _), .expire(let key):
      .key(key)
    case .add(let addition): .key(addition.key)
    case .deleteRange(let range): .range(range)
    case .deleteAll(let prefix): .prefix(prefix)
    }
  }
}

extension Command {
  package var keys: CommandKeys { value(of: Keys.self) }

  private enum Keys: CommandVisitor {
    static func visit(_ command: some CatalogCommand, _: inout Void) -> CommandKeys { command.keys }
  }
}
