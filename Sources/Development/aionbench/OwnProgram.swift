import Foundation

/// The path of the running program, to start it again with other arguments.
enum OwnProgram {
  static var path: String {
    // Linux has this link, however the program was called.
    (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe"))
      ?? CommandLine.arguments[0]
  }
}
