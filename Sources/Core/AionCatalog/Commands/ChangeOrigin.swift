// aion.v1.ChangeOrigin (Docs/schema/aion/v1/command.proto)

public import AionModel
import AionWire

/// The author and the reason of a change, for readers of the log. It is not part of the state and
/// does not influence it.
///
/// It is stored in encoded form, because it is seldom read.
public struct ChangeOrigin: Hashable, Sendable {
  /// A client, as the server identified it.
  public struct Author: Hashable, Sendable, CustomStringConvertible {
    /// The client's role: `reader`, `writer` or `admin`.
    public var role: String
    /// The client's credential: its certificate, by name and serial number; a token; or nothing.
    public var credential: String
    /// The client's network address, without the port.
    public var address: String

    public init(role: String, credential: String, address: String) {
      self.role = role
      self.credential = credential
      self.address = address
    }

    /// The role, the credential and the address, separated by commas.
    public var description: String {
      [role, credential, address.isEmpty ? "" : "from \(address)"].filter { !$0.isEmpty }
        .joined(separator: ", ")
    }
  }

  /// The maximum length of a cause, in UTF-8.
  public static let causeLimit = ByteCount.kibibytes(32)

  let encoded: [UInt8]

  public init(author: Author? = nil, cause: String? = nil) {
    var writer = WireWriter()
    if let author {
      writer.string(1, author.role)
      writer.string(2, author.credential)
      writer.string(3, author.address)
    }
    if let cause { writer.string(4, cause) }
    encoded = writer.take()
  }

  /// A cause with a line for each shard, as far as there is room; nil without lines.
  package init?(linesForShards lines: some Sequence<String>) {
    var cause = ""
    for line in lines {
      guard cause.utf8.count + 1 + line.utf8.count <= Self.causeLimit.bytes else { break }
      cause += cause.isEmpty ? line : "\n" + line
    }
    guard !cause.isEmpty else { return nil }
    self.init(cause: cause)
  }

  init(encoded: [UInt8]) { self.encoded = encoded }

  /// The client that made the change. It is nil if the control plane made the change, or a process
  /// that embeds the control plane.
  public var author: Author? {
    let author = Author(role: text(1) ?? "", credential: text(2) ?? "", address: text(3) ?? "")
    return author.description.isEmpty ? nil : author
  }

  /// The reason that a person or a planner gave.
  public var cause: String? { text(4) }

  /// The reason for the change to one shard. A planner's cause has a line for each shard, and may
  /// end with the cause of the client that asked for the pass; any other cause is returned as a
  /// whole.
  public func cause(of shard: ShardKey) -> String? {
    guard let cause else { return nil }
    let start = "\(shard): "
    let lines = cause.split(separator: "\n", omittingEmptySubsequences: false)
    let end = lines.firstIndex { $0.hasPrefix(Self.requestPrefix) } ?? lines.endIndex
    let request = end < lines.endIndex ? lines[end...].joined(separator: "\n") : nil
    guard let line = lines[..<end].first(where: { $0.hasPrefix(start) }) else {
      // The reasons of other shards do not explain this one.
      return end > 0 && lines[..<end].allSatisfy(Self.beginsWithShard) ? request : cause
    }
    return String(line.dropFirst(start.count)) + (request.map { "; \($0)" } ?? "")
  }

  private static func beginsWithShard(_ line: Substring) -> Bool {
    line.prefix { $0 != " " }.filter { !$0.isNumber } == "//shard-:"
  }

  private static let requestPrefix = "requested: "

  /// The origin of a planner's change that this client has asked for: the client's author, and the
  /// planner's lines before the client's cause. The last lines are left out if there is no room.
  package func withPlans(_ plans: String?) -> ChangeOrigin {
    guard let cause else { return ChangeOrigin(author: author, cause: plans) }
    let request = Self.requestPrefix + cause
    var kept = ""
    for line in (plans ?? "").split(separator: "\n") {
      let length = kept.utf8.count + line.utf8.count + 1 + request.utf8.count
      guard length <= Self.causeLimit.bytes else { break }
      kept += "\(line)\n"
    }
    return ChangeOrigin(author: author, cause: kept.isEmpty ? cause : kept + request)
  }

  /// nil if the field is missing or the bytes cannot be decoded.
  private func text(_ number: UInt32) -> String? {
    try? WireReader.reading(encoded) { reader throws(WireError) in
      while let field = try reader.next() {
        if field.number == number { return try reader.string(field) }
        try reader.skip(field)
      }
      return nil
    }
  }
}
