import AionCluster
import AionModel
import AionPlane
import AionRPC
import Logging
import Synchronization

/// Notices that another cluster counts this process among its members.
///
/// A member that has lost its disk may have settings that name no member with data. It would then
/// bootstrap a second cluster, and its clients would see an empty store. But the other members keep
/// calling its address. So a member that has bootstrapped unasked gives up its new cluster if one
/// of them calls in its first minute. Later, or if an operator has asked for the new cluster, the
/// caller is more likely the one that is out of date, and the call only raises a warning.
final class FormerCluster: Sendable {
  /// For how long a member may give up a cluster that it has bootstrapped.
  private static let probation = Duration.seconds(60)
  /// A caller that is refused calls again within a second.
  private static let memory = Duration.seconds(30)

  private let calls = AsyncStream<MemberCall>.makeStream(bufferingPolicy: .bufferingNewest(16))
  private let lastCaller = Mutex<(address: Address, time: ContinuousClock.Instant)?>(nil)

  func note(_ call: MemberCall) { calls.continuation.yield(call) }

  var warning: String? {
    guard let (address, time) = lastCaller.withLock(\.self), .now - time < Self.memory else {
      return nil
    }
    return "the member at \(address) belongs to another cluster, which has a member with this name "
      + "and address. If that cluster has your data, stop this member, and run aiond join "
      + "--set-aside \(address); otherwise stop the members of that cluster"
  }

  /// Checks the callers, until the task is cancelled or the member has to rejoin.
  func run(for switchboard: Switchboard, isOnProbation: Bool, limits: ConnectionLimits) async {
    let end = ContinuousClock.now + Self.probation
    var checked: [String: ContinuousClock.Instant] = [:]
    for await call in calls.stream {
      let (now, cluster) = (ContinuousClock.now, switchboard.cluster)
      let mayStop = isOnProbation && now < end
      checked = checked.filter { now - $0.value < (mayStop ? .milliseconds(200) : .seconds(10)) }
      // A member that joins knows nobody, until it has the entry that admits it.
      let members = switchboard.membership
      let isStranger =
        members.contains(switchboard.identity.replica) && !members.contains(call.caller.replica)
      guard call.cluster != cluster || isStranger,
        checked.updateValue(checked[call.caller.address] ?? now, forKey: call.caller.address)
          == nil,
        let marks = switchboard.foundingMarks,
        let address = await Self.address(
          among: [call], expecting: switchboard.identity.name, apartFrom: (cluster, marks),
          showing: switchboard.relay.credentials, limits: limits)
      else { continue }
      guard !mayStop else { return switchboard.superseded.open(address) }
      let isNews = warning == nil
      lastCaller.withLock { $0 = (address, .now) }
      if isNews, let warning { switchboard.logger.warning("\(warning)") }
    }
  }

  /// Calls the callers back.
  ///
  /// - Parameter own: The cluster of this process, if it has one.
  /// - Returns: The address of one that has the data of another cluster, and has called a member
  ///   with this name.
  static func address(
    among calls: [MemberCall], expecting name: String,
    apartFrom own: (cluster: ClusterID, marks: FoundingMarks)?,
    showing credentials: MemberCredentials,
    limits: ConnectionLimits
  ) async -> Address? {
    let addresses = calls.compactMap { Address($0.caller.address) }.filter { !$0.isUnspecified }
    return await ServerConfiguration.greet(addresses) { address -> Address? in
      let connection = try? await ClientConnection.open(
        to: address, cluster: nil, as: name, showing: credentials, limits: limits)
      defer { connection?.close() }
      guard let welcome = connection?.welcome, let marks = welcome.founding, marks.isFormed,
        own.map({ $0.cluster != welcome.cluster || !$0.marks.isSameFounding(as: marks) }) != false
      else { return nil }
      let called = calls.filter { $0.cluster == welcome.cluster }.map(\.addressee)
      return welcome.peers.contains { $0.name == name && called.contains($0.replica) }
        ? address : nil
    }.first
  }
}

extension ServerConfiguration {
  /// Listens until every member that still runs has redialled this address.
  ///
  /// - Returns: The address of a member of this process's former cluster.
  func formerCluster(calling reserved: ReservedAddress) async throws(ServerFault) -> Address? {
    // Nobody can know a port that the system has just chosen.
    guard !isNewCluster, listen.port != 0 else { return nil }
    let calls: [MemberCall]
    do throws(ListenFault) {
      // The margin is for the handshake of the last call.
      calls = try await reserved.callsOfMembers(
        within: limits.redialPauses.upperBound + .milliseconds(100), security: security,
        policy: policy, limits: limits)
    } catch {
      throw .listen(error)
    }
    guard !Task.isCancelled else { throw .notTakenIn(reason: "the start was cancelled") }
    return await FormerCluster.address(
      among: calls, expecting: name.name, apartFrom: nil, showing: credentialsForJoining,
      limits: limits)
  }
}

extension ReplicatedControlPlane {
  /// Whether the newest changes have a client's write. A new cluster itself only raises its level.
  var hasRecentWrite: Bool {
    let changes = try? newestChanges(in: LogIndex(1)..<applied.next).changes
    return changes?.contains { change in
      guard case .success = change.outcome else { return false }
      return !change.batch.commands.allSatisfy(\.isOfSession) && change.batch.raisedLevel == .first
    } != false
  }

  var hasData: Bool {
    let state = snapshot()
    return ClusterSnapshot.recordKinds.contains { records in
      !records.kind.name.hasPrefix("session") && records.count(in: state) > 0
    }
  }
}
