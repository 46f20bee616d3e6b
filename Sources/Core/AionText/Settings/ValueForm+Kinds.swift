import AionModel

extension ValueForm<Bool> {
  /// True or false; also on, off, yes, no, 1 and 0.
  package static var flag: ValueForm {
    ValueForm(allowed: "true or false") { text throws(ValueComplaint) in
      switch text.lowercased() {
      case "true", "on", "yes", "1": return true
      case "false", "off", "no", "0": return false
      default: throw ValueComplaint()
      }
    } written: {
      "\($0)"
    }
  }
}

extension ValueForm<Int> {
  /// A whole number.
  package static func number(
    _ range: ClosedRange<Int>, reason: @escaping @Sendable (Int) -> String? = { _ in nil }
  ) -> ValueForm {
    let brief = "\(range.lowerBound) to \(range.upperBound)"
    return ValueForm(allowed: "a whole number from \(brief)", brief: brief) {
      text throws(ValueComplaint) in
      guard let number = Int(text) else { throw ValueComplaint() }
      return number
    } written: {
      "\($0)"
    }.requiring({ range.contains($0) }, reason: reason)
  }
}

extension ValueForm<String> {
  /// One line of text that is not empty.
  package static func text(_ allowed: String, limit: Int = 4_096) -> ValueForm {
    ValueForm(allowed: allowed) { text throws(ValueComplaint) in
      guard !text.isEmpty else { throw ValueComplaint("it is empty") }
      guard text.utf8.count <= limit else { throw ValueComplaint("longer than \(limit) bytes") }
      guard !text.unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
      else { throw ValueComplaint("there is a control character in it") }
      return text
    } written: {
      $0
    }
  }
}

extension ValueForm where Value: CaseIterable & RawRepresentable<String> & Sendable {
  /// One of the words that the type knows.
  package static var choice: ValueForm {
    let words = Value.allCases.map(\.rawValue).joined(separator: ", ")
    return ValueForm(allowed: "one of \(words)", brief: words) { text throws(ValueComplaint) in
      guard let value = Value(rawValue: text) else { throw ValueComplaint() }
      return value
    } written: {
      $0.rawValue
    }
  }
}

extension ValueForm {
  /// A value, or nil, which is written as an empty text.
  package static func optional<Wrapped>(
    _ form: ValueForm<Wrapped>
  ) -> ValueForm where Value == Wrapped? {
    ValueForm(allowed: "\(form.allowed), or nothing", brief: form.brief) {
      text throws(ValueComplaint) in
      text.isEmpty ? nil : try form.parse(text)
    } written: {
      $0.map(form.written) ?? ""
    }
  }

  /// Up to `limit` different values, separated by commas.
  package static func list<Element: Hashable>(
    of form: ValueForm<Element>, limit: Int
  ) -> ValueForm where Value == [Element] {
    let allowed = "up to \(limit), separated by commas, each \(form.allowed)"
    return ValueForm(allowed: allowed, brief: "\(form.brief), …") { text throws(ValueComplaint) in
      var values: [Element] = []
      for item in text.listItems {
        let value = try form.parse(item)
        guard !values.contains(value) else { throw ValueComplaint("\(item) stands twice") }
        values.append(value)
      }
      guard values.count <= limit else { throw ValueComplaint("these are \(values.count)") }
      return values
    } written: {
      $0.map(form.written).joined(separator: ",")
    }
  }
}

extension ValueForm<Duration> {
  /// A whole number with its unit.
  package static func duration(_ range: ClosedRange<Duration>) -> ValueForm {
    let brief = "\(written(range.lowerBound)) to \(written(range.upperBound))"
    return ValueForm(
      allowed: "a time such as 250ms, 5s, 2m or 1h, from \(brief)", brief: brief
    ) { text throws(ValueComplaint) in
      let (number, unit) = try text.numberAndUnit()
      if number == 0, unit.isEmpty, range.contains(.zero) { return .zero }
      // Days are only read, because earlier releases could not read them in a printed file.
      let known = units + [(name: "d", milliseconds: 86_400_000)]
      guard let size = known.first(where: { $0.name == unit })?.milliseconds else {
        throw ValueComplaint(unit.isEmpty ? "it has no unit" : "\(unit) is no unit")
      }
      let (milliseconds, overflow) = number.multipliedReportingOverflow(by: size)
      guard !overflow else { throw ValueComplaint() }
      return .milliseconds(milliseconds)
    } written: {
      written($0)
    }.requiring({ range.contains($0) })
  }

  private static var units: [(name: String, milliseconds: Int)] {
    [("h", 3_600_000), ("m", 60_000), ("s", 1_000), ("ms", 1)]
  }

  /// The duration in the largest unit in which it is a whole number.
  private static func written(_ duration: Duration) -> String {
    let milliseconds = Int(duration.wholeMilliseconds)
    guard milliseconds != 0 else { return "0ms" }
    let unit = units.first { milliseconds.isMultiple(of: $0.milliseconds) }
    guard let unit else { return "\(milliseconds)ms" }
    return "\(milliseconds / unit.milliseconds)\(unit.name)"
  }
}
