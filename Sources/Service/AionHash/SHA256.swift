/// SHA-256 (FIPS 180-4), for SCRAM-SHA-256. Swift's toolchain has no such library, and one more
/// copy of BoringSSL would double the build.
package struct SHA256: Sendable {
  private var state: [UInt32] = Self.start
  private var block: [UInt8] = []
  private var count = 0

  init() { block.reserveCapacity(64) }

  package static func hash(_ bytes: some Sequence<UInt8>) -> [UInt8] {
    var hash = SHA256()
    hash.add(Array(bytes))
    return hash.finish()
  }

  mutating func add(_ bytes: some Sequence<UInt8>) {
    for byte in bytes {
      block.append(byte)
      count += 1
      if block.count == 64 {
        compress()
        block.removeAll(keepingCapacity: true)
      }
    }
  }

  consuming func finish() -> [UInt8] {
    let bits = UInt64(count) * 8
    add(CollectionOfOne(0x80))
    while block.count != 56 { add(CollectionOfOne(0)) }
    add((0..<8).map { UInt8(truncatingIfNeeded: bits >> (56 - 8 * UInt64($0))) })
    return state.flatMap { word in
      (0..<4).map { UInt8(truncatingIfNeeded: word >> (24 - 8 * UInt32($0))) }
    }
  }

  private mutating func compress() {
    withUnsafeTemporaryAllocation(of: UInt32.self, capacity: 64) { words in
      for place in 0..<16 {
        words[place] = block[(4 * place)..<(4 * place + 4)].reduce(0) { $0 << 8 | UInt32($1) }
      }
      for place in 16..<64 {
        let (early, late) = (words[place - 15], words[place - 2])
        let small = early.turned(7) ^ early.turned(18) ^ early >> 3
        let large = late.turned(17) ^ late.turned(19) ^ late >> 10
        words[place] = words[place - 16] &+ small &+ words[place - 7] &+ large
      }
      var (a, b, c, d) = (state[0], state[1], state[2], state[3])
      var (e, f, g, h) = (state[4], state[5], state[6], state[7])
      for place in 0..<64 {
        let mixed = e.turned(6) ^ e.turned(11) ^ e.turned(25)
        let first = h &+ mixed &+ (e & f ^ ~e & g) &+ Self.constants[place] &+ words[place]
        let second = (a.turned(2) ^ a.turned(13) ^ a.turned(22)) &+ (a & b ^ a & c ^ b & c)
        (h, g, f, e) = (g, f, e, d &+ first)
        (d, c, b, a) = (c, b, a, first &+ second)
      }
      for (place, word) in [a, b, c, d, e, f, g, h].enumerated() { state[place] &+= word }
    }
  }

  /// Fractions of the square roots of the first 8 primes.
  private static let start = primes.prefix(8).map { fraction(ofRoot: 2, of: $0) }
  /// Fractions of the cube roots of the first 64 primes.
  private static let constants = primes.map { fraction(ofRoot: 3, of: $0) }

  private static let primes: [UInt64] = (2...311).filter { number in
    !(2..<number).contains { number % $0 == 0 }
  }

  /// The first 32 bits after the point, by bisection over whole numbers.
  private static func fraction(ofRoot degree: Int, of prime: UInt64) -> UInt32 {
    // floor(root * 2^32): the largest number whose power is at most prime * 2^(32 * degree).
    var (low, high) = (UInt64(1) << 32, UInt64(32) << 32)
    let goal = UInt128(prime) << (32 * UInt128(degree))
    while high - low > 1 {
      let middle = (low + high) / 2
      let square = UInt128(middle) * UInt128(middle)
      let (power, isTooLarge) =
        degree == 2 ? (square, false) : square.multipliedReportingOverflow(by: UInt128(middle))
      if isTooLarge || power > goal { high = middle } else { low = middle }
    }
    return UInt32(truncatingIfNeeded: low)
  }
}

extension UInt32 {
  fileprivate func turned(_ bits: UInt32) -> UInt32 { self >> bits | self << (32 - bits) }
}
