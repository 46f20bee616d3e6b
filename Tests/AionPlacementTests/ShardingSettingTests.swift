import AionModel
import AionPlacement
import Testing

@Suite("The table of sharding's settings")
struct ShardingSettingTests {
  @Test("Each released key has a row")
  func keys() {
    let released = ShardingKey.allCases.map(\.rawValue) + NewTableKey.allCases.map(\.rawValue)
    #expect(Set(released).subtracting(ShardingSetting.all.map(\.key)) == [])
  }

  @Test("Each row has a property of its own", arguments: ShardingSetting.all.map(\.key))
  func properties(of key: String) throws {
    let standard = ShardingConfiguration()
    let changes = ["7", "99", "7s", "true", "false", "a=b", "n:a=b"].compactMap { text in
      try? ShardingConfiguration(from: [.file("f", [ShardingKey.filePrefix + key: text])])
    }.map { values in
      ShardingSetting.all.filter { $0.written(values) != $0.written(standard) }.map(\.key)
    }
    #expect(Set(changes.joined()) == [key])
  }

  @Test("A property is checked as it is, not as it is printed")
  func properties() {
    var values = ShardingConfiguration()
    values.settlingTime = .microseconds(-1)
    let error = #expect(throws: ClusterError.self) { try values.check() }
    #expect(error?.message.contains("settling_time") == true)
  }
}
