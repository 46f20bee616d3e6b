/// The fields by which a certificate names its holder and its issuer (RFC 5280, 4.1).
struct Lineage: Hashable, Sendable {
  /// A name with its key. Certificates with the same holder verify the same signatures.
  struct Holder: Hashable, Sendable {
    var name: [UInt8] = []
    var publicKey: [UInt8]
  }

  private(set) var holder: Holder
  /// nil if the certificate cannot be read: it then has no known issuer.
  private var issuer: [UInt8]?
  private var keyID: [UInt8]?
  private var issuerKeyID: [UInt8]?

  /// - Parameter certificate: In DER.
  init(_ certificate: [UInt8]) {
    holder = Holder(publicKey: certificate)
    var outside = DERReader(certificate[...])
    guard var whole = outside.sequence(), var fields = whole.sequence() else { return }
    _ = fields.next(.version)
    // The serial number, the signature's algorithm and the validity stand between these.
    guard fields.next(.integer) != nil, fields.next(.sequence) != nil,
      let issuer = fields.next(.sequence), fields.next(.sequence) != nil,
      let name = fields.next(.sequence), let key = fields.next(.sequence)
    else { return }
    holder = Holder(name: Array(name), publicKey: Array(key))
    self.issuer = Array(issuer)
    _ = fields.next(.issuerUniqueID)
    _ = fields.next(.subjectUniqueID)
    guard var wrapped = fields.open(.extensions), var all = wrapped.sequence() else { return }
    while let one = all.sequence() { read(extension: one) }
  }

  private mutating func read(extension fields: DERReader) {
    var fields = fields
    let identifier = fields.next(.objectIdentifier)
    _ = fields.next(.boolean)
    guard var value = fields.open(.octetString) else { return }
    // 2.5.29.14 and 2.5.29.35
    if identifier == [0x55, 0x1d, 14] {
      keyID = value.next(.octetString).map { Array($0) }
    } else if identifier == [0x55, 0x1d, 35], var parts = value.sequence() {
      issuerKeyID = parts.next(.keyIdentifier).map { Array($0) }
    }
  }

  /// Whether it names the other one as its issuer. The signature is not checked.
  func names(issuer other: Lineage) -> Bool { issuer == other.holder.name && allowsKey(of: other) }

  /// Whether the identifiers of keys, where both have them, agree that the other is its issuer.
  func allowsKey(of other: Lineage) -> Bool {
    issuerKeyID == nil || other.keyID == nil || issuerKeyID == other.keyID
  }

  var isRoot: Bool { names(issuer: self) }
}
