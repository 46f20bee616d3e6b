import Dispatch
package import Foundation
import Synchronization

/// Ends the processes of a rig when this process ends in any way other than SIGKILL.
public enum RigInterruption {
  private struct Kept {
    var children: [Process] = []
    var cleanups: [@Sendable () -> Void] = []
    var sources: [any DispatchSourceSignal] = []
  }

  private static let kept = Mutex(Kept())

  /// Has Ctrl-C, SIGTERM, SIGHUP and `exit` close `rig` first.
  public static func close(_ rig: ClusterRig) { onExit { rig.close() } }

  /// Has `child` killed before any cleanup. Otherwise it would complain of its lost files or
  /// servers, after this process has ended.
  package static func kill(_ child: Process) {
    kept.withLock { $0.children = $0.children.filter(\.isRunning) + [child] }
  }

  /// Has Ctrl-C, SIGTERM, SIGHUP and `exit` run `cleanup` first.
  package static func onExit(_ cleanup: @escaping @Sendable () -> Void) {
    kept.withLock { kept in
      kept.cleanups.append(cleanup)
      guard kept.sources.isEmpty else { return }
      atexit { RigInterruption.closeAll() }
      kept.sources = [SIGINT, SIGTERM, SIGHUP].map(source)
    }
  }

  private static func source(of number: Int32) -> any DispatchSourceSignal {
    signal(number, SIG_IGN)
    let source = DispatchSource.makeSignalSource(signal: number, queue: .global())
    source.setEventHandler { exit(128 + number) }
    source.resume()
    return source
  }

  private static func closeAll() {
    let kept = kept.withLock { $0 }
    for child in kept.children where child.isRunning {
      Foundation.kill(child.processIdentifier, SIGKILL)
    }
    // A killed process may still finish a call that creates a file.
    for _ in 0..<1_000 where kept.children.contains(where: \.isRunning) { usleep(1_000) }
    for cleanup in kept.cleanups { cleanup() }
  }
}
