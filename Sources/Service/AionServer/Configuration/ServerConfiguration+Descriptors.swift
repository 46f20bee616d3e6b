import AionRPC
package import Logging
import NIOCore

extension ServerConfiguration {
  /// A copy of this configuration, with no more connections than `limit` open files allow. Logs a
  /// warning if that is less than configured.
  ///
  /// - Throws: `configuration` if the limit is too low to serve at all.
  package func fitting(descriptors limit: Int, logger: Logger) throws(ServerFault) -> Self {
    // One loop for the member, one for the pages, and the loops for outgoing connections.
    let loops = connectionThreads + 2 + System.coreCount
    let (connections, pages) = (limits.connections, self.pages == nil ? 0 : pageConnections)
    let web = api == nil ? 0 : min(apiConnections, limit / 4)
    let clients = (postgres == nil ? 0 : postgresConnections + ConnectionLimits.standingRoom) + web
    let reserve = DescriptorBudget.reserve(loops: loops) + clients
    let budget = DescriptorBudget(
      limit: limit - clients, connections: connections, pageConnections: pages, loops: loops)
    guard let budget else {
      throw .configuration(
        "this process may have \(limit) files open, and needs \(reserve + DescriptorBudget.fewest) "
          + "at least. \(Self.remedy)")
    }
    var fitting = self
    if api != nil, web < apiConnections {
      fitting.apiConnections = web
      logger.warning(
        """
        this process may have \(limit) files open, so its HTTP interface holds \(web) connections. \
        \(Self.remedy) to \(apiConnections * 4), or lower the setting 'api_connections'
        """)
    }
    fitting.limits.connections = budget.connections
    fitting.pageConnections = budget.pageConnections
    if budget.connections < connections || budget.pageConnections < pages {
      logger.warning(
        """
        this process may have \(limit) files open, too few for \(connections) connections: it \
        holds \(budget.connections) at a time, and \(budget.pageConnections) to its pages. \
        \(Self.remedy) to \(reserve + connections + pages), or lower the setting 'connections'
        """)
    }
    return fitting
  }

  private static let remedy = "Raise its limit (ulimit -Hn, or LimitNOFILE= of its systemd unit)"
}
