import AionFiles
import Foundation
import Testing

/// The folder and the open files of one test.
final class Scratch {
  let path = FileManager.default.temporaryDirectory.appending(path: "aion-files-\(UUID())").path
  private var descriptors: [Int32] = []

  var file: String { path + "/file" }
  var bytes: [UInt8] { Array(FileManager.default.contents(atPath: file) ?? Data()) }
  var names: [String]? { try? FileManager.default.contentsOfDirectory(atPath: path) }

  var status: stat {
    var status = stat()
    _ = stat(file, &status)
    return status
  }

  init() throws { try #require(mkdir(path, 0o700) == 0) }

  deinit {
    for descriptor in descriptors { close(descriptor) }
    try? FileManager.default.removeItem(atPath: path)
  }

  func openFile() -> SystemFile { keep(open(file, O_RDWR | O_CREAT | O_CLOEXEC, 0o600)) }
  func openFolder() -> SystemFile { keep(open(path, O_RDONLY | O_CLOEXEC)) }

  private func keep(_ descriptor: Int32) -> SystemFile {
    descriptors.append(descriptor)
    return SystemFile(descriptor)
  }
}
