import StoreRig
import Testing

@Suite("The verdict of a soak")
struct FootprintTests {
  @Test("A measure has grown once it is more than a fifth, and a few connections, larger")
  func growth() {
    let earlier = Footprint(resident: 1_000, descriptors: 20, threads: 10, onDisk: 50_000)
    let level = Footprint(resident: 1_200, descriptors: 32, threads: 16, onDisk: 60_000)
    let grown = Footprint(resident: 1_201, descriptors: 33, threads: 17, onDisk: 60_001)
    #expect(Footprint.growth(from: [earlier], to: [level]).isEmpty)
    #expect(
      Footprint.growth(from: [earlier], to: [level, grown]) == [
        "memory", "descriptors", "threads", "directory",
      ])
  }

  @Test("Processes may swap their roles, and a journal may grow until it is rewritten")
  func turns() {
    let (leader, follower) = (Footprint(resident: 180), Footprint(resident: 120))
    #expect(Footprint.growth(from: [leader, follower], to: [follower, leader]).isEmpty)
    let short = [Footprint(onDisk: 6 << 10)]
    #expect(Footprint.growth(from: short, to: [Footprint(onDisk: 17 << 10)]).isEmpty)
    #expect(Footprint.growth(from: short, to: [Footprint(onDisk: 20 << 10)]) == ["directory"])
  }
}
