import AionRPC
import NIOCore

extension Channel {
  /// Writes messages, which count in the `MemoryBudget` until the client has taken them.
  func send(_ bytes: [UInt8]) -> EventLoopFuture<Void> {
    let written = writeAndFlush(ByteBuffer(bytes: bytes)) as EventLoopFuture<Void>
    guard bytes.count > PostgresLimits.ordinaryWrite else { return written }
    let share = BudgetShare()
    share.hold(bytes.count) { self.abort() }
    return written.always { _ in share.release() }
  }
}
