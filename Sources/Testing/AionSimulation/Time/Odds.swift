public import AionModel

/// How often something happens, in a million times.
package struct Odds: Hashable, Sendable {
  package var perMillion: Int

  package init(perMillion: Int) { self.perMillion = perMillion }

  package static let never = Odds(perMillion: 0)
  package static let always = Odds(perMillion: 1_000_000)

  /// How often something happens, in a hundred times.
  package static func percent(_ count: Int) -> Odds { Odds(perMillion: count * 10_000) }
}

/// Draws values from a generator.
extension SplitMix64 {
  /// A number from 0 up to, and without, `bound`, which must be above 0.
  public mutating func below(_ bound: Int) -> Int { Int(next() % UInt64(bound)) }

  /// Draws whether something with these odds happens.
  package mutating func happens(_ odds: Odds) -> Bool { below(1_000_000) < odds.perMillion }

  /// Draws a number from a range.
  public mutating func number(in range: ClosedRange<Int>) -> Int {
    range.lowerBound + below(range.count)
  }

  /// One of the elements. There must be at least one.
  public mutating func one<Element>(of elements: [Element]) -> Element {
    elements[below(elements.count)]
  }

  /// A length of time from 0 to twice `mean`.
  package mutating func span(around mean: Span) -> Span {
    Span(microseconds: mean.microseconds <= 0 ? 0 : below(2 * mean.microseconds + 1))
  }

  /// A separate generator for each concern, so that a change in one never shifts the numbers of
  /// another.
  package init(seed: UInt64, concern: UInt64) {
    var mixer = SplitMix64(seed: seed ^ (concern &* 0xD1B5_4A32_D192_ED03))
    self.init(seed: mixer.next())
  }
}
