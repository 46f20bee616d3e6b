import ClusterRig

/// The words with which a checker rejects an answer; nil if it accepts the answer.
func rejection(_ check: () throws -> Void) -> String? {
  do { try check() } catch { return "\(error)" }
  return nil
}

extension WriteBounds {
  /// After these writes, one after the other.
  init(after results: WriteResult...) {
    self.init()
    for result in results {
      begin()
      end(result)
    }
  }
}
