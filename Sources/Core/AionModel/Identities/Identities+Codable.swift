// Each of these is one value: a number, or else a text.

extension DatabaseID: Codable {}
extension TablespaceID: Codable {}
extension RelationID: Codable {}
extension ShardID: Codable {}
extension FragmentID: Codable {}
extension TxnID: Codable {}
extension AgentID: Codable {}
extension FeatureLevel: Codable {}
extension Term: Codable {}
extension LogIndex: Codable {}
extension ReplicaID: Codable {}
extension CatalogVersion: Codable {}
extension PlacementEpoch: Codable {}
extension SnapshotTimestamp: Codable {}
extension SessionID: Codable {}
extension ApplyPosition: Codable {}
extension DiskID: Codable {}

extension Decoder {
  /// Decodes one value, and converts it.
  package func one<Coded: Decodable, Value>(_ convert: (Coded) -> Value?) throws -> Value {
    let coded = try singleValueContainer().decode(Coded.self)
    guard let value = convert(coded) else {
      throw DecodingError.dataCorrupted(
        .init(codingPath: codingPath, debugDescription: "not a valid \(Value.self)"))
    }
    return value
  }

  /// Decodes a case by its name.
  package func named<Value: CaseIterable>() throws -> Value {
    try one { (name: String) in Value.allCases.first { "\($0)" == name } }
  }
}

extension Encoder {
  package func put(_ value: some Encodable) throws {
    var container = singleValueContainer()
    try container.encode(value)
  }
}

extension NodeID: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (name: String) in try? NodeID(name) }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(name) }
}

extension ClusterID: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (text: String) in
      UInt128(text, radix: 16).map(ClusterID.init(rawValue:))
    }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

extension QueryID: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (text: String) in UInt128(text, radix: 16).map(QueryID.init(rawValue:))
    }
  }
  public func encode(to encoder: any Encoder) throws {
    try encoder.put(String(rawValue, radix: 16))
  }
}

extension WallTime: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one(WallTime.init(nanosecondsSince1970:))
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(nanosecondsSince1970) }
}

extension TimeToLive: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one(TimeToLive.init(milliseconds:))
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(milliseconds) }
}

extension ByteCount: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (bytes: Int) in bytes < 0 ? nil : ByteCount(bytes) }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(bytes) }
}

extension PasswordHash: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (hash: String) in PasswordHash(hash) }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(revealed) }
}

extension ReplicaRole: Codable {
  public init(from decoder: any Decoder) throws { self = try decoder.named() }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

extension TableRouting: Codable {
  public init(from decoder: any Decoder) throws { self = try decoder.named() }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

extension LeadershipKind: Codable {
  public init(from decoder: any Decoder) throws { self = try decoder.named() }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

extension TxnDecision: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (name: String) in [Self.commit, .abort].first { "\($0)" == name } }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

extension TxnRecordStatus: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (name: String) in
      [Self.active, .prepared, .committed, .aborted].first { "\($0)" == name }
    }
  }
  public func encode(to encoder: any Encoder) throws { try encoder.put(description) }
}

/// A list of ``ShardRange``.
extension TableRanges: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (list: [ShardRange]) in
      var ranges = TableRanges(capacity: list.count)
      for range in list { ranges.append(range.shard, from: range.start) }
      // A table that finds its shards by their number has no ranges.
      return list.isEmpty || ranges.isValid && ranges.elementsEqual(list) ? ranges : nil
    }
  }

  public func encode(to encoder: any Encoder) throws { try encoder.put(Array(self)) }
}

/// Its `sqlState` and its `message`. It is decoded as the case `other`.
extension ClusterError: Codable {
  private struct Coded: Codable { var sqlState, message: String }

  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (coded: Coded) in
      .other(sqlState: coded.sqlState, message: coded.message)
    }
  }

  public func encode(to encoder: any Encoder) throws {
    try encoder.put(Coded(sqlState: sqlState, message: message))
  }
}
