import AionLog
import AionModel
import AionRaft
import Synchronization
import Testing

@Suite("A scanner beside a writer")
struct LiveReadingTests {
  /// A segment that has other contents at each read; the last ones stay.
  private final class ChangingFile: LogFile {
    let path = "changing"
    private let images: Mutex<ArraySlice<[UInt8]>>

    init(_ images: [[UInt8]]) { self.images = Mutex(images[...]) }

    func read(into buffer: UnsafeMutableRawBufferPointer, at offset: ByteCount) -> ByteCount {
      let image = images.withLock { $0.count > 1 ? $0.removeFirst() : $0[$0.startIndex] }
      let bytes = image.dropFirst(offset.bytes).prefix(buffer.count)
      bytes.withUnsafeBytes { buffer.copyMemory(from: $0) }
      return ByteCount(bytes.count)
    }

    func size() -> ByteCount { ByteCount(images.withLock { $0[$0.startIndex].count }) }
    func write(_ bytes: UnsafeRawBufferPointer, at offset: ByteCount) -> ByteCount { .zero }
    func sync() {}
    func truncate(to size: ByteCount) {}
  }

  /// A data directory with one segment.
  private struct OneSegment: LogDirectory {
    let path = "/"
    let name: String
    let file: ChangingFile

    func names() -> [String] { [name] }
    func directory(_ name: String, creating: Bool) -> Self { self }
    func create(_ name: String) -> ChangingFile { file }
    func open(_ name: String, for access: FileAccess) -> ChangingFile { file }
    func rename(_ name: String, to newName: String) {}
    func remove(_ name: String) {}
    func sync() {}
    func lock(_ name: String) {}
  }

  /// The segment after one batch, and after each sector of two more.
  private func written(_ limits: LogLimits) throws -> (name: String, images: [[UInt8]]) {
    let disk = InMemoryDisk()
    let (log, _) = try LogWorld.open(disk.root, limits: limits)
    try log.write([LogWorld.entry(1)])
    let path = try #require(disk.paths.first { $0.hasSuffix(".log") })
    var images = [try #require(disk.contents(of: path))]
    for index in UInt64(2)...3 {
      let before = images[images.count - 1]
      try log.write([LogWorld.entry(index, size: 700)])
      let after = try #require(disk.contents(of: path))
      for end in stride(from: 512, to: after.count + 512, by: 512) {
        let image = Array(after.prefix(end) + before.dropFirst(end))
        if image != images.last, image.count >= before.count { images.append(image) }
      }
    }
    return (String(path.split(separator: "/").last ?? ""), images)
  }

  private func scan(_ name: String, _ images: [[UInt8]]) throws -> [LogIndex] {
    let directory = OneSegment(name: name, file: ChangingFile(images))
    var scanner = try LogScanner(directory, owner: LogWorld.identity.owner)
    var indices: [LogIndex] = []
    while let event = try scanner.next() {
      if case .batch(_, let batch) = event { indices += batch.entries.map(\.index) }
    }
    return indices
  }

  @Test(
    "Whenever the writer goes on between two reads, the scanner sees a prefix and no damage",
    arguments: [LogWorld.limits, LogWorld.plainAppends])
  func anyMoment(limits: LogLimits) throws {
    let (name, images) = try written(limits)
    try #require(images.count >= 5)
    for first in images.indices {
      for second in first..<images.count {
        for (reads, more) in (1...8).flatMap({ reads in (1...3).map { (reads, $0) } }) {
          let seen =
            Array(repeating: images[first], count: reads)
            + Array(repeating: images[second], count: more) + [images[images.count - 1]]
          let moment: Comment = "image \(first) for \(reads) reads, \(second) for \(more)"
          let indices = try #require(try? scan(name, seen), moment)
          #expect(!indices.isEmpty && [1, 2, 3].starts(with: indices), moment)
        }
      }
    }
  }
}
