import AionCluster
import AionLog
import AionModel

/// A file that is written from its beginning to its end.
final class NewFile {
  private let file: PosixLogFile
  private var length = ByteCount.zero
  private var failure: FileError?

  init(_ file: PosixLogFile) { self.file = file }

  func write(_ bytes: [UInt8]) {
    var rest = bytes[...]
    while failure == nil, !rest.isEmpty {
      do throws(FileError) {
        let written = try rest.withUnsafeBytes { raw in
          Result { () throws(FileError) in try file.write(raw, at: length) }
        }.get()
        length += written
        rest = rest.dropFirst(written.bytes)
      } catch {
        failure = error
      }
    }
  }

  /// - Throws: The first error of the writes.
  func finish() throws(FileError) {
    if let failure { throw failure }
    try file.sync()
  }
}
