// In this copy the feed of changes keeps its watchers in arrays. A set would wake them in an order
// that differs from run to run.
extension [Watcher] {
  mutating func insert(_ watcher: Watcher) { append(watcher) }
  mutating func remove(_ watcher: Watcher) { removeAll { $0 === watcher } }
}
