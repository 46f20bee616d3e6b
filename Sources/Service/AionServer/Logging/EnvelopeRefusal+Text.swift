import AionNode

extension EnvelopeRefusal {
  /// The reason for the refusal, for the log.
  var text: String {
    switch self {
    case .otherCluster(let cluster): "the sender is not of cluster \(cluster)"
    case .otherIncarnation: "the group knows the sender by another data directory"
    }
  }
}
