package import AionModel

extension RemoteControlPlane {
  /// The timeout of one attempt, where there are other members to ask.
  package var attemptTimeout: Duration { link.configuration.attemptTimeout }

  /// Whether the client uses only the addresses that it was given.
  package var isRelayed: Bool { link.configuration.isRelayed }

  /// For the client inside a member, which knows of a new leader before any request times out.
  package func noteNewLeader(_ leader: ReplicaID) { link.directory.moveRequests(to: leader) }

  /// The cluster, if it was given or remembered, and not merely the first that has answered.
  package var knownCluster: ClusterID? {
    link.configuration.cluster == nil && link.configuration.remembered == nil ? nil : cluster
  }

  /// Whether all configured servers that answer belong to one cluster, or the cluster was given.
  package func isClusterCertain() async -> Bool {
    await link.directory.cluster.disagreement() == nil
  }

  /// The status of the members at these addresses, in their order. All are asked at the same time,
  /// each once.
  ///
  /// - Parameter ofAnyCluster: Whether servers of other clusters are asked, too.
  package func statuses(
    at addresses: [Address], ofAnyCluster: Bool = false
  ) async -> [Result<ServiceStatus, ClusterError>] {
    await withTaskGroup(of: (Int, Result<ServiceStatus, ClusterError>).self) { group in
      for (place, address) in addresses.enumerated() {
        group.addTask {
          let plane = ofAnyCluster ? self.client(ofAnyClusterAt: address) : self
          defer { if ofAnyCluster { plane.link.directory.close() } }
          return (place, await plane.statusOnce(at: address))
        }
      }
      return await group.reduce(into: []) { $0.append($1) }.sorted { $0.0 < $1.0 }.map(\.1)
    }
  }

  func client(ofAnyClusterAt address: Address) -> RemoteControlPlane {
    var configuration = link.configuration
    (configuration.addresses, configuration.cluster) = ([address], nil)
    configuration.remembered = nil
    return RemoteControlPlane(configuration)
  }

  private func statusOnce(at address: Address) async -> Result<ServiceStatus, ClusterError> {
    do throws(ClusterError) {
      return .success(
        try await within(attemptTimeout).timed { () async throws(ClusterError) in
          try await self.link.status(at: address, isTriedOnce: true)
        })
    } catch {
      return .failure(error)
    }
  }
}
