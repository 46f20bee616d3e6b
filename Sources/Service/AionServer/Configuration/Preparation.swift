package import AionCluster
package import AionLog
import AionModel
import AionNode
package import AionRPC
package import Logging

#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

/// Fills a data directory, once, so that its member then starts with its usual settings. It
/// ignores `mustExist`, which guards only the ordinary start of a member.
package struct Preparation: Sendable {
  private let configuration: ServerConfiguration
  private let logger: Logger
  private var request: SetAside?
  /// Why only a join may go on: it counts the directory of an unconfirmed initial member as empty.
  private var occupation: ServerFault?

  /// A directory that is ready.
  package struct Outcome: Sendable {
    package var identity: LogIdentity
    /// The folder into which its old data was moved.
    package var setAside: String?
  }

  private var target: TargetDirectory { configuration.target(setAside: request) }

  /// - Throws: If the directory has a member's data that is to stay, or the certificate is not this
  ///   member's.
  package init(
    _ configuration: ServerConfiguration, setAside request: SetAside?, logger: Logger
  ) throws(ServerFault) {
    if request == nil, let found = try ServerStart.identity(in: configuration.directory) {
      let fault = ServerFault.configuration(
        "\(configuration.directory) has the data of member \(found.nodeName) already, and nothing "
          + "was changed. Start aiond to go on with it. To replace it, stop aiond, and add "
          + "--set-aside")
      guard configuration.target(setAside: nil).isOfUnconfirmedFounder else { throw fault }
      occupation = fault
    }
    _ = try OwnCertificate(configuration)
    self.configuration = configuration
    self.request = occupation == nil ? request : SetAside()
    self.logger = logger
  }

  /// Whether a request with a name has nothing left to do.
  package func isDone() throws(ServerFault) -> Bool { try ServerFault.ofLog(target.isPrepared) }

  /// Prepares an initial member of a new, empty cluster, or its only one.
  package func bootstrap() async throws(ServerFault) -> Outcome {
    if case .joining = configuration.beginning {
      throw .configuration(
        "the setting join says that this member joins a group; run aiond join, or take it out")
    }
    if let occupation { throw occupation }
    _ = try configuration.ownAddress(at: configuration.listen)
    try checkTarget()
    let (identity, beginning) = try configuration.founding()
    return try begin(as: identity, beginning, PeerBook())
  }

  /// Has a running cluster add a learner, in place of a silent member with the same name and
  /// address if there is one. It becomes a voter once it is started, and has caught up.
  ///
  /// - Parameter addresses: Of members; with none, those that the settings name.
  package func join(at addresses: [Address]) async throws(ServerFault) -> Outcome {
    let members = addresses.isEmpty ? configuration.namedMembers : addresses
    guard !members.isEmpty else {
      throw .configuration("the settings name no other member; give one: aiond join HOST:PORT")
    }
    _ = try configuration.ownAddress(at: configuration.listen)
    let own = configuration.statedAddress(at: configuration.listen)
    guard own.port != 0 else { throw .unreachable(at: own) }
    var joining = configuration
    joining.advertise = own == configuration.listen ? configuration.advertise : own
    joining.beginning = .joining(members)
    _ = try OwnCertificate(joining)
    try joining.checkAccess()
    // A member that cannot start would stay in the group as a dead learner.
    do throws(ClusterError) { try joining.sharding.check() } catch {
      throw .configuration(error.message)
    }
    do throws(ListenFault) {
      _ = try ReservedAddress(joining.listen, security: joining.security, policy: joining.policy)
    } catch {
      // A member that still runs here is the better explanation.
      try ServerFault.ofLog(target.check)
      throw .listen(error)
    }
    try checkTarget()
    var applicant = try joining.applicant(from: joining.listen, at: members, logger: logger)
    applicant.waitsWhileExpected = false
    var book = PeerBook()
    let identity = joining.identity(by: try await applicant.ask(), notingIn: &book)
    return try begin(as: identity, .join, book)
  }

  /// Prepares the first member of a group that replaces a lost one.
  package func restore(
    by run: (Restoration) throws(ClusterError) -> RestoreReport
  ) async throws(ServerFault) -> RestoreReport {
    if let occupation { throw occupation }
    let identity = LogIdentity(
      cluster: ClusterID(.random(in: 1...UInt128.max)), replica: 1,
      nodeName: configuration.name.name)
    let own = try configuration.ownAddress(at: configuration.listen)
    let addresses = configuration.namedMembers + [own]
    if let address = await configuration.stranger(to: identity.cluster, among: addresses) {
      throw .configuration(
        "nothing was restored, because a member runs at \(address). If it is of the old group, "
          + "stop it first. If it was restored already, run aiond join here instead")
    }
    try ServerFault.ofLog(target.check)
    var restoration = Restoration(path: configuration.directory, identity: identity)
    restoration.trustsClock = configuration.trustsClock
    restoration.setAside = request
    do throws(ClusterError) {
      let report = try run(restoration)
      removeStopNote()
      return report
    } catch {
      throw .configuration("nothing was restored: \(error)")
    }
  }

  /// If that fails, the next start shows the note, which names its file.
  private func removeStopNote() {
    try? FileManager.default.removeItem(atPath: StopNote(in: configuration.directory).path)
  }

  private func checkTarget() throws(ServerFault) {
    let directory = configuration.directory
    guard target.isMoveDue || !Restoration.isInterrupted(at: directory) else {
      throw .configuration(
        "\(directory): restoring a backup was interrupted; run aiond restore again, or add "
          + "--set-aside")
    }
    try ServerFault.ofLog(target.check)
  }

  private func begin(
    as identity: LogIdentity, _ beginning: NodeBeginning, _ book: PeerBook
  ) throws(ServerFault) -> Outcome {
    let directory = configuration.directory
    // Only now, so that a join which the group refuses leaves the member as it was.
    let old = try ServerFault.ofLog { () throws(LogFault) in try target.vacate(at: .now) }
    try ServerFault.ofLog(target.clearUnused)
    do throws(NodeFault) {
      try ReplicatedControlPlane.prepare(at: directory, as: identity, beginning)
    } catch {
      throw .directory(error)
    }
    removeStopNote()
    if !book.peers.isEmpty { book.save(in: directory) }
    return Outcome(identity: identity, setAside: old)
  }
}
