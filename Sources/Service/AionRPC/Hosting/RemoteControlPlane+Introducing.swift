import AionLeadership
import AionModel

extension RemoteControlPlane {
  /// Sends the first request of a host, and returns its core with the answer.
  ///
  /// An old copy of a disk joins as a new one. It first waits for the node's last process to
  /// expire, which takes a time to live if that one has died.
  func introduce(
    _ first: HostRequest, on disk: DiskMark, by newCore: (HostRequest) -> HostCore
  ) async throws(ClusterError) -> HostCore {
    let timeToLive = first.heartbeat.timeToLive.duration
    let end = ContinuousClock.now + timeToLive * 2
    var hello = first
    while true {
      do throws(ClusterError) {
        var core = newCore(hello)
        for request in core.takeRequests(at: .now) {
          core.handle(try await askLeader(request), request: request.sequence, at: .now)
        }
        return core
      } catch {
        if case Refusals.rolledBackDisk = error, hello.disk == first.disk {
          hello.disk = try disk.renew()
          continue
        }
        guard case Refusals.clonedDisk = error, .now < end else { throw error }
        let pause = HostTime.retryPause(ttl: timeToLive)
        guard (try? await Task.sleep(for: pause)) != nil else { throw .cancelled }
      }
    }
  }
}
