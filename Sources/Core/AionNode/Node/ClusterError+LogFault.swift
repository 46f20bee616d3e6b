package import AionLog
package import AionModel

extension ClusterError {
  /// The error that callers receive for a fault of the log.
  package init(_ fault: LogFault, at path: String) {
    self =
      switch fault {
      case .diskFull(let path): .diskFull(path: path)
      default: .storageFailed(path: path, reason: "\(fault)")
      }
  }
}
