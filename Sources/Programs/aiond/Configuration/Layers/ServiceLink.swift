/// Recognizes the variables that Kubernetes sets in each container for every Service of its
/// namespace
/// (https://kubernetes.io/docs/concepts/services-networking/service/#environment-variables). For a
/// Service called `aiond` they have the same prefix as settings.
enum ServiceLink {
  /// For a Service `aiond`: `AIOND_SERVICE_HOST`, `AIOND_SERVICE_PORT`, `AIOND_SERVICE_PORT_HTTP`,
  /// `AIOND_PORT=tcp://…`, `AIOND_PORT_7400_TCP`, `AIOND_PORT_7400_TCP_ADDR`, ….
  static func isOne(_ name: String, _ value: String) -> Bool {
    let words = name.split(separator: "_", omittingEmptySubsequences: false)
    return words.indices.dropFirst().contains { isEnd(words[$0...], value) }
  }

  /// - Parameter words: The words after the name of a Service.
  private static func isEnd(_ words: ArraySlice<Substring>, _ value: String) -> Bool {
    let words = Array(words)
    switch words.first {
    case "SERVICE": return words == ["SERVICE", "HOST"] || words.dropFirst().first == "PORT"
    case "PORT":
      if words.count == 1 { return value.contains("://") }
      let isPort = words.count > 2 && UInt16(words[1]) != nil
      return isPort && ["TCP", "UDP", "SCTP"].contains(words[2])
        && (words.count == 3 || ["PROTO", "PORT", "ADDR"].contains(words[3]))
    default: return false
    }
  }
}
