import AionFiles
import NIOCore
import NIOPosix

/// The system's own reason for a failure, without the text that a library puts around it.
package func systemReason(of error: any Error) -> String {
  switch error {
  case let error as IOError: SystemError(error.errnoCode).description.lowercased()
  case let error as NIOConnectionError: reason(of: error)
  case let error as SocketAddressError.UnknownHost:
    "the name \(error.host) leads to no address (\(error.errorDescription.lowercased()))"
  case ChannelError.connectTimeout(let time): "no answer within \(time.words)"
  case ChannelError.ioOnClosedChannel, ChannelError.alreadyClosed, ChannelError.eof:
    "the connection was closed"
  default: "\(error)"
  }
}

/// A name may lead to several addresses, each of which was tried.
private func reason(of error: NIOConnectionError) -> String {
  var reasons: [String] = []
  for failure in error.connectionErrors {
    let reason = systemReason(of: failure.error)
    if !reasons.contains(reason) { reasons.append(reason) }
  }
  if !reasons.isEmpty { return reasons.joined(separator: ", ") }
  let unresolved = error.dnsAError ?? error.dnsAAAAError
  return unresolved.map { systemReason(of: $0) } ?? "no answer"
}

extension TimeAmount {
  fileprivate var words: String {
    let milliseconds = nanoseconds / 1_000_000
    return milliseconds % 1_000 == 0 ? "\(milliseconds / 1_000) s" : "\(milliseconds) ms"
  }
}
