import Dispatch
import Foundation
import Synchronization

/// Ends the processes of a rig when this process ends in any way other than SIGKILL.
public enum RigInterruption {
  private struct Kept {
    var rigs: [ClusterRig] = []
    var sources: [any DispatchSourceSignal] = []
  }

  private static let kept = Mutex(Kept())

  /// Has Ctrl-C, SIGTERM, SIGHUP and `exit` close `rig` first.
  public static func close(_ rig: ClusterRig) {
    kept.withLock { kept in
      kept.rigs.append(rig)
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
    for rig in kept.withLock(\.rigs) { rig.close() }
  }
}
