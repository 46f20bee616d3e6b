import Foundation

/// Finds the programs of this package beside the running one.
public enum ProgramPath {
  /// - Returns: nil when it was not built beside the running one.
  public static func find(_ name: String) -> String? {
    // The first argument is only a name if the shell found the program in PATH.
    var folder = (Bundle.main.executableURL ?? URL(fileURLWithPath: CommandLine.arguments[0]))
      .resolvingSymlinksInPath()
    // On macOS the tests run three folders deep in a bundle.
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
