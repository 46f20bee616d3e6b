import AionRPC
import ClusterRig
import Foundation
import Testing

/// Some `aiond`, each with a port of its own for PostgreSQL clients.
struct ServedGroup {
  let rig: ClusterRig
  private let ports: [Int]

  /// - Parameter command: A line of the shell that is run before each process starts.
  init(founders: Int = 3, after command: String = "") throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-\(UUID())").path
    let program = try #require(ProgramPath.find("aiond"))
    rig = try ClusterRig(
      program: program, folder: folder, founders: founders, timeout: .seconds(3_600))
    ports = try FreePorts.take(founders)
    for (number, port) in zip(1..., ports) {
      // Options of the rig are the same for all members.
      let script =
        "#!/bin/sh\n\(command)\nexec '\(program)' --postgres 127.0.0.1:\(port) \"$@\"\n"
      // A program that is started meanwhile would hold the file open, and keep it from being run.
      try ProgramStart.alone {
        try Data(script.utf8).write(to: URL(fileURLWithPath: self.script(number)))
      }
      try FileManager.default.setAttributes(
        [.posixPermissions: 0o700], ofItemAtPath: self.script(number))
      try start(number)
    }
  }

  private func script(_ number: Int) -> String { "\(rig.folder)/aiond-\(number)" }

  func start(_ number: Int) throws { try rig.start(number, running: script(number)) }

  /// Where a member answers PostgreSQL clients.
  func address(_ number: Int) -> Address {
    Address(host: "127.0.0.1", port: ports[number - 1])
  }

  /// A connection string with the members in this order.
  func target(_ numbers: [Int]) -> String {
    let hosts = numbers.map { _ in "127.0.0.1" }.joined(separator: ",")
    let ports = numbers.map { "\(self.ports[$0 - 1])" }.joined(separator: ",")
    return "host=\(hosts) port=\(ports) user=root dbname=aion"
  }

  /// A client that waits without a time limit for a new leader.
  var client: RemoteControlPlane {
    var configuration = rig.client
    configuration.timeout = .seconds(3_600)
    return RemoteControlPlane(configuration)
  }
}
