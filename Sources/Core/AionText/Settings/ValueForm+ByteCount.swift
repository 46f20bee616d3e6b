package import AionModel

extension ValueForm<ByteCount> {
  /// A whole number, in bytes or with a unit.
  package static func byteCount(_ range: ClosedRange<ByteCount>) -> ValueForm {
    let brief = "\(written(range.lowerBound)) to \(written(range.upperBound))"
    return ValueForm(
      allowed: "a size such as 4096, 64KiB, 16MiB or 2GiB, from \(brief)", brief: brief
    ) { text throws(ValueComplaint) in
      let (number, unit) = try text.numberAndUnit()
      guard let size = units.first(where: { $0.name == unit })?.bytes else {
        throw ValueComplaint("\(unit) is no unit")
      }
      let (bytes, overflow) = number.multipliedReportingOverflow(by: size)
      guard !overflow, range.contains(ByteCount(bytes)) else { throw ValueComplaint() }
      return ByteCount(bytes)
    } written: {
      written($0)
    }
  }

  private static var units: [(name: String, bytes: Int)] {
    [("GiB", 1 << 30), ("MiB", 1 << 20), ("KiB", 1 << 10), ("", 1)]
  }

  private static func written(_ count: ByteCount) -> String {
    guard count.bytes != 0, let unit = units.first(where: { count.bytes.isMultiple(of: $0.bytes) })
    else { return "\(count.bytes)" }
    return "\(count.bytes / unit.bytes)\(unit.name)"
  }
}
