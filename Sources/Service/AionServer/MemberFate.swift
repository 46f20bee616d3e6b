import AionModel
import AionRPC

/// How a member has ended. Each latch opens with nil if the member is closed first.
struct MemberFate: Sendable {
  /// Why the member takes no further part in its group, so that its state is frozen.
  let failure = Latch<ServerFault?>()
  /// A failure after which `aiond` ends. After the others it stays, to show the problem and to give
  /// a backup of its state.
  let rejection = Latch<ServerFault?>()

  func reject(_ fault: ServerFault) {
    failure.open(fault)
    rejection.open(fault)
  }

  func noteRemoval() {
    failure.open(
      .configuration("this member was removed from its group; run aiond join --set-aside"))
  }

  func noteClosing() {
    failure.open(nil)
    rejection.open(nil)
  }

  /// - Throws: Code 58030 after a failure of the disk, and 57P01 after any other.
  func check() throws(ClusterError) {
    guard case let fault?? = failure.value else { return }
    let code = if case .directory = fault { "58030" } else { "57P01" }
    throw .other(sqlState: code, message: "\(fault)")
  }
}
