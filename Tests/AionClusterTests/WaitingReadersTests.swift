import AionCluster
import AionModel
import Testing

@Suite("Readers that wait for the next change")
struct WaitingReadersTests {
  @Test("Cancelled readers are removed now and then, and take no more room than the others")
  func cancelled() {
    var readers = WaitingReaders()
    for _ in 0..<100 { readers.add(Waiter()) }
    for _ in 0..<10_050 {
      let waiter = Waiter<Void>()
      readers.add(waiter)
      waiter.resume(.failure(.cancelled))
    }
    let all = readers.takeAll()
    #expect(all.count { !$0.isAnswered } == 100)
    #expect((2...100).contains(all.count(where: \.isAnswered)))
    #expect(readers.takeAll().isEmpty)
  }
}
