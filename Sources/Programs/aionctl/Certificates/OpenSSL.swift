#if canImport(FoundationEssentials)
  import FoundationEssentials
#else
  import Foundation
#endif

#if canImport(Glibc)
  @preconcurrency import Glibc
#elseif canImport(Musl)
  @preconcurrency import Musl
#else
  @preconcurrency import Darwin
#endif

/// The program openssl, which makes keys and signs. OpenSSL itself is not linked.
struct OpenSSL {
  private let program: String

  /// Searches PATH for the program.
  init() throws(CertificateFault) {
    let path = ProcessInfo.processInfo.environment["PATH"] ?? ""
    let candidates = path.split(separator: ":").map {
      URL(filePath: String($0)).appending(path: "openssl").absoluteURL.path
    }
    let found = candidates.first { FileManager.default.isExecutableFile(atPath: $0) }
    guard let found else { throw .noOpenSSL }
    program = found
  }

  /// Runs the program in `folder`, and waits for its end.
  ///
  /// - Returns: Its output and its errors.
  @discardableResult
  func run(_ arguments: [String], in folder: URL) throws(CertificateFault) -> String {
    var ends: [Int32] = [-1, -1]
    guard pipe(&ends) == 0 else { throw fault(errno) }
    defer { close(ends[0]) }
    let child = Result { () throws(CertificateFault) in
      try start(arguments, in: folder.absoluteURL.path, writingTo: ends[1], notTo: ends[0])
    }
    close(ends[1])
    let process = try child.get()
    let text = Self.text(from: ends[0])
    var status: Int32 = 0
    while waitpid(process, &status, 0) == -1, errno == EINTR {}
    guard status == 0 else {
      throw .openSSL(
        command: arguments.first ?? "",
        complaint: text.split(separator: "\n").suffix(4).joined(separator: "; "))
    }
    return text
  }

  private func start(
    _ arguments: [String], in folder: String, writingTo output: Int32, notTo input: Int32
  ) throws(CertificateFault) -> pid_t {
    #if canImport(Darwin)
      var actions: posix_spawn_file_actions_t?
    #else
      var actions = posix_spawn_file_actions_t()
    #endif
    posix_spawn_file_actions_init(&actions)
    defer { posix_spawn_file_actions_destroy(&actions) }
    posix_spawn_file_actions_addopen(&actions, STDIN_FILENO, "/dev/null", O_RDONLY, 0)
    posix_spawn_file_actions_adddup2(&actions, output, STDOUT_FILENO)
    posix_spawn_file_actions_adddup2(&actions, output, STDERR_FILENO)
    for end in [input, output] { posix_spawn_file_actions_addclose(&actions, end) }
    // A shell changes the directory, because glibc declares posix_spawn_file_actions_addchdir_np
    // only for _GNU_SOURCE.
    let shell = ["/bin/sh", "-c", #"cd "$0" && exec "$@""#, folder, program]
    let words = (shell + arguments).map { strdup($0) }
    defer { for word in words { free(word) } }
    var process = pid_t()
    let failure = posix_spawn(&process, shell[0], &actions, nil, words + [nil], environ)
    guard failure == 0 else { throw fault(failure) }
    return process
  }

  private static func text(from descriptor: Int32) -> String {
    var text: [UInt8] = []
    var chunk = [UInt8](repeating: 0, count: 1 << 12)
    while true {
      let count = read(descriptor, &chunk, chunk.count)
      if count > 0 { text += chunk[..<count] } else if count == 0 || errno != EINTR { break }
    }
    return String(decoding: text, as: UTF8.self)
  }

  private func fault(_ number: Int32) -> CertificateFault {
    .system("\(program): \(String(cString: strerror(number)))")
  }
}
