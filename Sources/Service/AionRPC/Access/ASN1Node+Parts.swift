package import SwiftASN1

extension ASN1Node {
  /// The values inside a constructed value, such as a sequence; none inside a primitive one.
  package var children: [ASN1Node] {
    if case .constructed(let nodes) = content { Array(nodes) } else { [] }
  }

  /// The contents of a primitive value; nil if the value has another tag.
  func bytes(of tag: ASN1Identifier) -> [UInt8]? {
    if identifier == tag, case .primitive(let bytes) = content { Array(bytes) } else { nil }
  }
}

extension ASN1Identifier {
  /// The tag `[number]` of a field.
  static func field(_ number: UInt) -> Self {
    Self(tagWithNumber: number, tagClass: .contextSpecific)
  }
}
