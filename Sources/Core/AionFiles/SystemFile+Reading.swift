#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

extension SystemFile {
  /// Reads from the descriptor's position to the end, or until `body` returns false. It does not
  /// ask for the size, because pipes and the files of `/proc` have none.
  package func forEachChunk(_ body: (ArraySlice<UInt8>) -> Bool) throws(SystemError) {
    var chunk = [UInt8](repeating: 0, count: 1 << 16)
    while true {
      let count = try SystemError.retrying { read(descriptor, &chunk, 1 << 16) }
      guard count > 0, body(chunk[..<count]) else { return }
    }
  }

  /// Opens a file, and reads it as `forEachChunk(_:)` does.
  package static func forEachChunk(
    of path: String, _ body: (ArraySlice<UInt8>) -> Bool
  ) throws(SystemError) {
    try with(path, flags: O_RDONLY) { file throws(SystemError) in try file.forEachChunk(body) }
  }

  /// - Parameter limit: Reading stops as soon as there are more bytes than this.
  package static func contents(
    of path: String, stoppingAbove limit: Int = .max
  ) throws(SystemError) -> [UInt8] {
    var bytes: [UInt8] = []
    try forEachChunk(of: path) { chunk in
      bytes += chunk
      return bytes.count <= limit
    }
    return bytes
  }

  /// The size of a regular file. Nil for all else, such as a pipe, which can be read only once.
  package static func size(ofRegular path: String) -> Int? {
    var status = stat()
    guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFREG else { return nil }
    return Int(status.st_size)
  }
}
