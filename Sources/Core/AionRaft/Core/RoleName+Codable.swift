import AionModel

extension RoleName: Codable {
  public init(from decoder: any Decoder) throws {
    self = try decoder.one { (name: String) in
      [Self.follower, .preCandidate, .candidate, .leader].first { "\($0)" == name }
    }
  }

  public func encode(to encoder: any Encoder) throws { try encoder.put("\(self)") }
}
