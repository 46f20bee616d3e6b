import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

extension ClusterRig {
  /// Runs `body` with a group of processes that is gone afterwards.
  ///
  /// - Parameters:
  ///   - program: What is run as `aiond`; nil: `aiond`.
  ///   - options: Further options of each process.
  ///   - settings: The same, as variables of its environment.
  ///   - hostility: What can be made to fail around the processes.
  static func run(
    founders: Int, program: String? = nil, options: [String] = [],
    settings: [String: String] = [:], hostility: Hostility = [],
    _ body: (ClusterRig) async throws -> Void
  ) async throws {
    let rig = try ClusterRig(
      program: program ?? #require(ProgramPath.find("aiond")), folder: newFolder(),
      founders: founders, heartbeat: .milliseconds(50), options: options,
      settings: standardSettings.merging(settings) { $1 }, hostility: hostility, timeout: .hour)
    defer { rig.close() }
    try rig.startAll()
    try await body(rig)
  }

  /// The same with certificates.
  static func runSecurely(
    founders: Int, program: String? = nil, options: [String] = [], hostility: Hostility = [],
    _ body: (ClusterRig, DevelopmentCertificates) async throws -> Void
  ) async throws {
    let folder = newFolder()
    let certificates = try DevelopmentCertificates(in: "\(folder)/certs")
    let rig = try ClusterRig(
      program: program ?? #require(ProgramPath.find("aiond")), folder: folder, founders: founders,
      heartbeat: .milliseconds(50), options: options,
      settings: standardSettings, certificates: certificates, hostility: hostility,
      timeout: .hour)
    defer { rig.close() }
    try rig.startAll()
    _ = try await rig.leader()
    try await body(rig, certificates)
  }

  /// A process that joins waits for its group however busy the machine is.
  private static let standardSettings = ["AIOND_JOIN_PATIENCE": "1h"]

  /// A program for `run` that executes one line of the shell.
  static func script(_ line: String) throws -> String {
    let file = FileManager.default.temporaryDirectory.appending(path: "aiond-\(UUID()).sh").path
    try Data("#!/bin/sh\n\(line)\n".utf8).write(to: URL(filePath: file))
    try FileManager.default.setAttributes([.posixPermissions: 0o700], ofItemAtPath: file)
    return file
  }

  private static func newFolder() -> String {
    FileManager.default.temporaryDirectory
      .appendingPathComponent("aion-rig-\(UUID().uuidString)").path
  }
}

/// The short form of `Program.run`, which most tests here call.
typealias Ended = Program

extension Program {
  init(
    _ name: String, _ arguments: [String], input: String = "", environment: [String: String] = [:]
  ) async throws {
    self = try await Self.run(name, arguments, input: input.utf8, environment: environment)
  }

  var status: Int32 { exitCode }
}
