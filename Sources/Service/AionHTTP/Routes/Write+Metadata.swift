import AionCatalog
import AionModel
import NIOHTTP1

extension Write {
  private static let expecting = "The index that the entry must have; 0: it must not exist."

  static let metadata = ofKeys + [room]

  static let ofKeys = values + checks + [addition, renewal, rangeDeletion, reservation] + indexes

  private static let values: [Write] = [
    Write("putMetadata", .PUT, "/metadata/{key}", "Store a value under a key.", draft: put),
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
  ]

  private static let checks: [Write] = [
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

  private static let addition = Write(
    "addToMetadata", .POST, "/metadata-additions",
    "Add to the integer of a key; a missing key counts as 0. A key with an expiry keeps it.",
    command: {
      .addToMetadata(
        try $0.need("key", .bytes), amount: try $0.need("amount", .integer), in: try $0.database(),
        atLeast: try $0.take("atLeast", .integer, "Refuse a decrease that ends below it."),
        atMost: try $0.take("atMost", .integer, "Refuse an increase that ends above it."),
        expiry: try $0.expiry())
    })

  private static let renewal = Write(
    "renewMetadata", .POST, "/metadata-renewals",
    "Renew a key that was put with needsRenewal. Its value and its index stay.",
    command: {
      .renewMetadata(
        try $0.need("key", .bytes), in: try $0.database(),
        expecting: try $0.need("expecting", .id, "The index of the key."))
    })

  private static let rangeDeletion = Write(
    "deleteMetadataRange", .DELETE, "/metadata-range",
    "Remove the keys of a range. It needs a prefix, or a bound at each end.",
    draft: { fields in
      let prefix = try fields.keyPrefix()
      let nullBound = ["before", "after", "from", "through"].first(where: fields.isNull)
      let bounds = try [
        ("before", "Only keys below it."), ("after", "Only keys above it."),
        ("from", "Only this key, and those above it."),
        ("through", "Only this key, and those below it."),
      ].map { (name: $0, key: try fields.bound($0, $1)) }
      let range = MetadataRange(under: prefix).before(bounds[0].key).after(bounds[1].key)
        .from(bounds[2].key).through(bounds[3].key)
      return { _, batch in
        // These are more likely an unset variable or a forgotten prefix than a wish to delete more.
        for case (let name, let key?) in bounds where key.isEmpty || !key.starts(with: prefix.bytes)
        {
          let flaw = key.isEmpty ? "is empty" : "does not begin with the prefix"
          throw Problem.invalid("\"\(name)\" \(flaw); a bound is a complete key")
        }
        if let nullBound, bounds.allSatisfy({ $0.key == nil }) {
          throw Problem.invalid(
            "\"\(nullBound)\" is null; give it a key, or use deleteMetadataPrefix for all keys")
        }
        guard range.end != nil, !range.start.isEmpty else {
          throw Problem.invalid("the range is open at one end; give a prefix, or two bounds")
        }
        batch.append(.deleteMetadataRange(from: range.start, before: range.end, in: range.database))
      }
    })

  private static let reservation = Write(
    "reserveNumbers", .POST, "/sequences/{name}/reserve",
    "Reserve consecutive numbers that the sequence has never given.",
    command: {
      .reserveNumbers(
        try $0.need("name", .bytes),
        count: try $0.take("count", .count(1...Limits.numbersPerBlock), "1 by default.") ?? 1,
        first: try $0.take("first", .count(0...Int.max), "No number is below it; 1 by default.")
          ?? 1)
    })

  private static let room = Write(
    "setMetadataRoom", .PUT, "/metadata-room", "Set how much all metadata may take; for admins.",
    command: { .setMetadataRoom(ByteCount(try $0.need("to", .count, "In bytes."))) })

  /// Without an expiry it is a plain put, which needs no feature level 7.
  @Sendable private static func put(_ fields: Fields) throws -> Draft {
    let key = try fields.need("key", .bytes)
    let value = try fields.bytes("value", text: "text", base64: "base64")
    let database = try fields.database()
    let index: LogIndex? = try fields.take("expecting", .id, expecting)
    let needsRenewal = try fields.take(
      "needsRenewal", .flag, "The key stays for as long as it is renewed within ttlMillis.")
    let expiry = try fields.expiry(needsRenewal: needsRenewal == true)
    let keepsExpiry = try fields.take(
      "keepExpiry", .flag, "The key must exist, and keeps its expiry. A plain put ends it.")
    guard keepsExpiry == true else {
      return { $1.append(.put(key, value: value, in: database, expecting: index, expiry)) }
    }
    guard expiry == nil else {
      throw Problem.invalid("\"keepExpiry\" excludes \"ttlMillis\" and \"deadline\"")
    }
    return { _, batch in
      if index ?? .zero == .zero { batch.requireKey(MetadataKey(database: database, bytes: key)) }
      batch.append(.putExpiring(key, value: value, in: database, expecting: index, expiry: nil))
    }
  }
}

extension Fields {
  fileprivate func expiry(needsRenewal: Bool = false) throws -> KeyExpiry? {
    let ttl = try take("ttlMillis", .milliseconds, "The key goes this long after the write.")
    let deadline = try take("deadline", .time, "The key goes at this time.")
    guard let ttl else {
      guard !needsRenewal else { throw Problem.invalid("\"needsRenewal\" needs \"ttlMillis\"") }
      return deadline.map(KeyExpiry.at)
    }
    guard deadline == nil else {
      throw Problem.invalid("give only one of \"ttlMillis\" and \"deadline\"")
    }
    let expiry = KeyExpiry(ttlMillis: Int64(ttl), deadline: nil, needsRenewal: needsRenewal)
    try expiry.checkTTL()
    return expiry
  }
}
