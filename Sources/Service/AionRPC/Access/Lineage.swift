import SwiftASN1

/// The fields by which a certificate names its holder and its issuer (RFC 5280, 4.1).
package struct Lineage: Hashable, Sendable {
  /// A name with its key, in DER. Certificates with the same holder verify the same signatures.
  package struct Holder: Hashable, Sendable {
    package var name: [UInt8] = []
    package var publicKey: [UInt8]
  }

  package private(set) var holder: Holder
  /// nil if the certificate cannot be read: it then has no known issuer.
  private var issuer: [UInt8]?
  package private(set) var keyID: [UInt8]?
  private var issuerKeyID: [UInt8]?

  /// - Parameter certificate: In DER. It is read as BER, because the TLS library also accepts
  ///   lengths that are not in their shortest form.
  init(_ certificate: [UInt8]) {
    holder = Holder(publicKey: certificate)
    let fields = (try? BER.parse(certificate))?.children.first?.children ?? []
    // The signature's algorithm, the issuer, the validity, the subject, and its key.
    let sequences = fields.filter { $0.identifier == .sequence }.map { Array($0.encodedBytes) }
    guard sequences.count == 5 else { return }
    holder = Holder(name: sequences[3], publicKey: sequences[4])
    issuer = sequences[1]
    let extensions = fields.first { $0.identifier == .field(3) }?.children.first?.children
    for one in extensions ?? [] { read(extension: one.children) }
  }

  private mutating func read(extension fields: [ASN1Node]) {
    guard let identifier = fields.first.flatMap({ try? ASN1ObjectIdentifier(berEncoded: $0) }),
      let value = fields.last?.bytes(of: .octetString).flatMap({ try? BER.parse($0) })
    else { return }
    if identifier == [2, 5, 29, 14] {
      keyID = value.bytes(of: .octetString)
    } else if identifier == [2, 5, 29, 35] {
      issuerKeyID = value.children.first?.bytes(of: .field(0))
    }
  }

  /// The holder's last common name, which is the most specific one; empty if it has none.
  var commonName: String {
    let attributes = (try? BER.parse(holder.name))?.children.flatMap(\.children) ?? []
    let fields = attributes.map(\.children).last { fields in
      fields.first.flatMap { try? ASN1ObjectIdentifier(berEncoded: $0) } == [2, 5, 4, 3]
    }
    guard case .primitive(let bytes)? = fields?.last?.content else { return "" }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Whether it names the other one as its issuer. The signature is not checked.
  package func names(issuer other: Lineage) -> Bool {
    issuer == other.holder.name && allowsKey(of: other)
  }

  /// Whether the identifiers of keys, where both have them, agree that the other is its issuer.
  func allowsKey(of other: Lineage) -> Bool {
    issuerKeyID == nil || other.keyID == nil || issuerKeyID == other.keyID
  }

  package var isRoot: Bool { names(issuer: self) }
}
