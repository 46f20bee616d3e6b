import AionModel

extension GroupLink {
  /// Takes up a renewed certificate, and asks for the members, in parallel with the current call.
  func discover(at now: ContinuousClock.Instant) {
    guard directory.isDiscoveryDue(at: now) else { return }
    Task {
      await directory.followCertificate()
      guard !configuration.isRelayed, let status = try? await status(), !status.members.isEmpty
      else { return }
      let members = status.members.compactMap { Address($0.peer.address) }
      // A member without a leader may be cut off or removed, and its list may lack the newest ones.
      directory.learn(members: status.leader == nil ? members + directory.addresses : members)
      await endDetour(by: status)
    }
  }

  /// The direct way is faster, so the client takes it again as soon as the leader answers there.
  private func endDetour(by status: ServiceStatus) async {
    guard directory.isOnDetour,
      let leader = status.members.first(where: { $0.peer.replica == status.leader }),
      let address = Address(leader.peer.address),
      (try? await self.status(at: address, isTriedOnce: true)) != nil
    else { return }
    directory.endDetour(leader: address)
  }
}
