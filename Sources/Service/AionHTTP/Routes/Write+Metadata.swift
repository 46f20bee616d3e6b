import AionCatalog
import AionModel
import NIOHTTP1

extension Write {
  private static let expecting = "The index that the entry must have; 0: it must not exist."

  static let metadata = ofKeys + [room]

  static let ofKeys: [Write] = [
    Write(
      "putMetadata", .PUT, "/metadata/{key}", "Store a value under a key.",
      command: {
        .putMetadata(
          try $0.need("key", .bytes), value: try $0.bytes("value", text: "text", base64: "base64"),
          in: try $0.database(), expecting: try $0.take("expecting", .id, expecting))
      }),
    Write(
      "deleteMetadata", .DELETE, "/metadata/{key}", "Remove a key and its value.",
      command: {
        .deleteMetadata(
          try $0.need("key", .bytes), in: try $0.database(),
          expecting: try $0.take("expecting", .id, expecting))
      }),
    Write(
      "deleteMetadataPrefix", .DELETE, "/metadata", "Remove all values under a prefix.",
      command: {
        .deleteMetadataPrefix(try $0.need("prefix", .bytes, "Not empty."), in: try $0.database())
      }),
    Write(
      "checkMetadata", .POST, "/metadata-checks", "Refuse a batch if a key has changed.",
      command: {
        .check(
          .metadata(
            try $0.need("key", .bytes), in: try $0.database(),
            hasIndex: try $0.need("expecting", .id, expecting)))
      }),
    Write(
      "checkMetadataPrefix", .POST, "/metadata-prefix-checks",
      "Refuse a batch if a key under a prefix has changed since a listing.",
      command: {
        .check(
          .metadata(
            prefix: try $0.need("prefix", .bytes, "Not empty."), in: try $0.database(),
            hasCount: try $0.need("count", .count, "The number of listed entries."),
            highestIndex: try $0.need("highestIndex", .id, "Among them; 0 if there are none.")))
      }),
    Write(
      "checkMetadataRange", .POST, "/metadata-range-checks",
      "Refuse a batch if a range has changed since a listing, or has another number of keys.",
      command: { fields in
        let range = try fields.keyRange()
          .after(fields.bound("after", "Only keys above it."))
          .from(fields.bound("from", "The last key of a reversed listing that has more."))
          .through(fields.bound("through", "The last key of a listing that has more."))
        let count = try fields.need("count", .count, "The number of keys in the range.")
        let highest: LogIndex? = try fields.take(
          "highestIndex", .id, "Among them; 0 if there are none. Without it only count is checked.")
        return .check(StateCondition(.range(range, count: count, highest: highest)))
      }),
  ]

  private static let room = Write(
    "setMetadataRoom", .PUT, "/metadata-room", "Set how much all metadata may take; for admins.",
    command: { .setMetadataRoom(ByteCount(try $0.need("to", .count, "In bytes."))) })
}
