import StoreRig
import Testing

@Suite("The verdict of a soak")
struct FootprintTests {
  @Test("A measure has grown once it is more than a fifth, and a few connections, larger")
  func growth() {
    let earlier = Footprint(resident: 1_000, descriptors: 20, threads: 10, onDisk: 500)
    let level = Footprint(resident: 1_200, descriptors: 32, threads: 16, onDisk: 600)
    let grown = Footprint(resident: 1_201, descriptors: 33, threads: 17, onDisk: 601)
    #expect(level.growth(since: earlier).isEmpty)
    #expect(grown.growth(since: earlier) == ["memory", "descriptors", "threads", "directory"])
  }
}
