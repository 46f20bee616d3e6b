import AionCluster
import AionFiles
import Synchronization

/// A small file that may lose its last write in a crash. Another thread writes the file, because a
/// member that waits for an fsync sends no heartbeats.
final class HintFile: Sendable {
  private struct State {
    var newest: String?
    var isUnsaved = false
    var isWriting = false
    var isClosed = false
    var waiters: [CheckedContinuation<Void, Never>] = []
  }

  private let file: AtomicFile
  private let state = Mutex(State())

  init(_ path: String) { file = AtomicFile(path, durability: .unneeded) }

  /// Returns at once. A failure is ignored.
  func replace(by text: String) {
    state.withLock { state in
      guard !state.isClosed, text != state.newest else { return }
      state.newest = text
      state.isUnsaved = true
      if !state.isWriting { state.isWriting = DedicatedThread.start { self.write() } }
    }
  }

  /// Waits for the last write. Later ones are dropped, because the directory is given up.
  func close() async {
    await withCheckedContinuation { waiter in
      state.withLock { state in
        state.isClosed = true
        if state.isWriting { state.waiters.append(waiter) } else { waiter.resume() }
      }
    }
  }

  private func write() {
    while let text = takeUnsaved() { _ = try? file.replace(by: Array(text.utf8)) }
  }

  private func takeUnsaved() -> String? {
    state.withLock { state in
      guard !state.isUnsaved else {
        state.isUnsaved = false
        return state.newest
      }
      state.isWriting = false
      while let waiter = state.waiters.popLast() { waiter.resume() }
      return nil
    }
  }
}
