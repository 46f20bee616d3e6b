import AionText
import ArgumentParser

/// An option for each row of a section. The parser finds options by reflection, and delivers their
/// values by decoding; here both go by the rows instead of by properties.
struct SettingOptions<Section: SettingSection>: ParsableArguments, CustomReflectable {
  /// By the keys of their settings.
  private(set) var given: [String: String] = [:]

  private struct Key: CodingKey {
    let stringValue: String
    var intValue: Int? { nil }

    init(stringValue: String) { self.stringValue = stringValue }
    init?(intValue: Int) { nil }
  }

  init() {}

  init(from decoder: any Decoder) throws {
    let values = try decoder.container(keyedBy: Key.self)
    for row in Section.rows {
      let key = Key(stringValue: row.summary.name.key)
      if !row.isSwitch {
        given[key.stringValue] = try values.decode(Option<String?>.self, forKey: key).wrappedValue
      } else if try values.decode(Flag<Bool>.self, forKey: key).wrappedValue {
        given[key.stringValue] = "true"
      }
    }
  }

  var customMirror: Mirror {
    Mirror(self, children: Section.rows.map { (label: $0.summary.name.key, value: $0.option) })
  }
}

extension SettingRow {
  fileprivate var option: Any {
    // The parser adds the dashes.
    let words = ([summary.name] + synonyms).map { String($0.flag.dropFirst(2)) }
    let names = NameSpecification(words.map { NameSpecification.Element.customLong($0) })
    guard isSwitch else { return Option<String?>(name: names, help: ArgumentHelp("\(summary)")) }
    return Flag<Bool>(wrappedValue: false, name: names, help: ArgumentHelp(summary.help))
  }
}
