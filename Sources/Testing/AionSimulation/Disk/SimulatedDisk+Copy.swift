import AionLog

extension SimulatedDisk {
  /// A copy of the disk with the same files, such as a backup. No process uses this disk, and
  /// everything on the copy is durable.
  func copy(seed: UInt64, as mark: DirectoryMark) -> SimulatedDisk {
    let copy = SimulatedDisk(seed: seed, speed: speed)
    copy.mark = mark
    copy.putBack(self, isExact: true)
    return copy
  }

  /// Writes the files of a copy over those of this disk, which no process uses.
  ///
  /// - Parameter isExact: As `rsync -a --delete`, which replaces the files that differ and removes
  ///   the others; otherwise as `cp -a`, which overwrites files and removes none.
  func putBack(_ copy: SimulatedDisk, isExact: Bool) {
    for path in Set(contents.directories.keys).union(copy.contents.directories.keys).sorted() {
      let present = names(in: path)
      var files = isExact ? [:] : present
      for (name, source) in copy.names(in: path).sorted(by: { $0.key < $1.key }) {
        if let old = present[name], !isExact || old.bytes == source.bytes {
          files[name] = FileContents(source.bytes, number: old.number)
        } else {
          files[name] = contents.newFile(source.bytes)
        }
      }
      contents.directories[path] = DirectoryContents(files)
    }
  }

  /// The names of the marks of the data directory.
  var marks: Set<String> { Set(names(in: "/").keys.filter { $0.hasPrefix("mark-") }) }
}
