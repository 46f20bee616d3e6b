/// An end of a link.
public enum LinkEnd: Hashable, Sendable, CustomStringConvertible {
  case node(Int)
  /// Every process that is not one of the rig's members.
  case clients

  public var description: String {
    switch self {
    case .node(let number): "n\(number)"
    case .clients: "clients"
    }
  }
}

/// How a link treats bytes from one end to another.
public enum LinkRule: Hashable, Sendable {
  case pass
  /// As on a network that loses all packets: no bytes arrive, connections neither open nor close,
  /// and there is no error. Held bytes arrive once the link passes again, as TCP's retransmissions
  /// do.
  case hold
  /// As behind a firewall that answers with resets: connections end at once, new ones too.
  case reset
}

/// The rule of each directed link; `pass` by default.
struct LinkRules: Equatable, Sendable {
  private struct Link: Hashable {
    var from: LinkEnd
    var to: LinkEnd
  }

  private var rules: [Link: LinkRule] = [:]

  subscript(from: LinkEnd, to: LinkEnd) -> LinkRule {
    get { rules[Link(from: from, to: to)] ?? .pass }
    set { rules[Link(from: from, to: to)] = newValue == .pass ? nil : newValue }
  }
}
