import Foundation

/// Finds the programs of this package beside the running one.
public enum ProgramPath {
  /// - Returns: nil when it was not built beside the running one.
  public static func find(_ name: String) -> String? {
    // The first argument is only a name if the shell found the program in PATH.
    let own = Bundle.main.executableURL?.path ?? CommandLine.arguments[0]
    // On macOS, a program of the toolchain loads the tests from three folders deep in a bundle.
    let tests = CommandLine.arguments.first { $0.contains(".xctest/Contents/") }
    var folder = URL(fileURLWithPath: tests ?? own).resolvingSymlinksInPath()
    for _ in 0..<4 {
      folder.deleteLastPathComponent()
      let candidate = folder.appendingPathComponent(name)
      if FileManager.default.isExecutableFile(atPath: candidate.path),
        !candidate.hasDirectoryPath
      {
        return candidate.path
      }
    }
    return nil
  }
}
