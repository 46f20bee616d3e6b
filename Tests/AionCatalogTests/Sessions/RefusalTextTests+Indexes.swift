import AionCatalog
import AionModel

extension RefusalTextTests {
  private static let index = IndexDefinition("i/", by: "a", isUnique: true)
  private static let start: [Command] = [.raiseFeatureLevel(to: 8), .put("i/1", #"{"a":1}"#)]

  static let indexSamples = [
    Sample(
      name: "duplicate", sqlState: "ZA147",
      message: #"metadata "i/2" and another key would have the same value in the unique index "#
        + #"of "i/" by a"#,
      before: start + [.buildIndex(index)], refused: .put("i/2", #"{"a":1}"#)),
    Sample(
      name: "duplicate", sqlState: "ZA147",
      message: #"metadata "i/1" and metadata "i/2" would have the same value in the unique index "#
        + #"of "i/" by a"#,
      before: start + [.put("i/2", #"{"a":1}"#)], refused: .buildIndex(index)),
    unfit("7", "it is no JSON object"), unfit("{}", "it lacks the field a"),
    unfit(
      #"{"a":[]}"#, "its field a is no string, Boolean, or number with an exponent below 10^9"),
    unfit(
      #"{"a":"\#(String(repeating: "x", count: 1_021))"}"#,
      "its fields and its key take 1025 bytes, and 1024 fit"),
    Sample(
      name: "notIndexable", sqlState: "ZA148",
      message: #"metadata "i/2" does not fit the unique index of "i/" by a, because it lacks the "#
        + "field a; change the value, or drop the index: give dropIndex the declaration with these "
        + "very fields, or run aionctl metadata index drop i/ --by=a --unique",
      before: start + [.buildIndex(index), .raiseFeatureLevel(to: 9)], refused: .put("i/2", "{}")),
    Sample(
      name: "indexNotBuilt", sqlState: "ZA149",
      message: #"the unique index of "i/" by a is not built; call createIndex first, or run "#
        + "aionctl metadata index create", before: start,
      refused: .check(
        StateCondition(
          .rows(
            IndexRange(MetadataRange(in: .cluster, from: [], before: nil), of: index), count: 0,
            highest: nil)))),
    Sample(
      name: "tooManyIndexedKeys", sqlState: "ZA150",
      message: #"a batch may delete 10000 of the indexed keys under "i/" by ranges, or all of "#
        + "them; delete smaller ranges, or drop the index meanwhile",
      before: start + [.buildIndex(index)]
        + (2...10_002).map { .put("i/x\($0)", #"{"a":\#($0)}"#) },
      refused: .deleteMetadataPrefix(Array("i/x".utf8))),
    Sample(
      name: "invalidArgument", sqlState: "ZA003",
      message: #"indexed prefixes must not nest, and "i/" has an index"#,
      before: start + [.buildIndex(index)], refused: .buildIndex(IndexDefinition("i", by: "a"))),
    Sample(
      name: "invalidArgument", sqlState: "ZA003",
      message: "an index has one to four different fields, whose names have 1 to 255 bytes",
      before: start, refused: .buildIndex(IndexDefinition(prefix: [1], fields: []))),
  ]

  private static func unfit(_ value: String, _ reason: String) -> Sample {
    Sample(
      name: "notIndexable", sqlState: "ZA148",
      message: #"metadata "i/2" does not fit the unique index of "i/" by a, because \#(reason); "#
        + "change the value, or drop the index", before: start + [.buildIndex(index)],
      refused: .put("i/2", value))
  }
}
