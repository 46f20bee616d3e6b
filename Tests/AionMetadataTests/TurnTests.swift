import AionServer
import Testing

@Suite("A transaction waits only for those that it could conflict with")
final class TurnTests {
  private func key(_ text: String) -> MetadataKey {
    MetadataKey(database: .cluster, bytes: Array(text.utf8))
  }

  private func turn(listing range: MetadataRange? = nil, writing written: String) -> Turn {
    var writes = OwnWrites()
    writes.set(key(written), to: nil)
    let claims = Turn.Claims(
      keys: [], ranges: range.map { [$0] } ?? [], hasCatalog: false, writes: writes)
    return Turn(for: claims, on: .known(ObjectIdentifier(self)))
  }

  @Test(
    "A listing and a write wait for each other only if the write is in its range",
    arguments: [("job/1", true), ("job/3", false), ("other", false)], [false, true])
  func ranges(write: (key: String, waits: Bool), isListingFirst: Bool) {
    let head = MetadataRange(under: key("job/")).through(key("job/2").bytes)
    let turns =
      isListingFirst
      ? [turn(listing: head, writing: "job/2"), turn(writing: write.key)]
      : [turn(writing: write.key), turn(listing: head, writing: "job/2")]
    #expect(turns.map(\.isContended) == [false, write.waits])
    for turn in turns { turn.end() }
  }
}
