import AionCatalog
import AionModel
import NIOHTTP1

extension Write {
  private static let expecting = "The index that the entry must have; 0: it must not exist."

  static let metadata: [Write] = [
    Write(
      "putMetadata", .PUT, "/metadata/{key}", "Store a value of the engine.",
      command: {
        .putMetadata(
          try $0.need("key", .bytes), value: try $0.bytes("value", text: "text", base64: "base64"),
          in: try $0.database(), expecting: try $0.take("expecting", .id, expecting))
      }),
    Write(
      "deleteMetadata", .DELETE, "/metadata/{key}", "Remove a value of the engine.",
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
  ]
}
