import AionRPC
import AionServer
import ClusterRig
import Foundation
import ServerSupport
import TestSupport
import Testing

/// The settings that the manual gives for production.
enum Checklist {
  /// As variables of the environment.
  static func written() throws -> [String: String] {
    let page = try Checkout.text(of: "Docs/Operating/Install.md")
    let text = try #require(page.firstMatch(of: /```json\n([^`]+)```/)).1
    return flattened(try JSONDecoder().decode(Value.self, from: Data(text.utf8)), as: "AIOND")
  }

  /// Without those that a rig gives each member itself.
  static func settings(in folder: String) throws -> [String: String] {
    var settings = try written()
    try #require(settings["AIOND_MUST_EXIST"] == "true")
    for own in ["DATA", "NAME", "INITIAL_CLUSTER", "HTTP", "API"] { settings["AIOND_\(own)"] = nil }
    for file in ["CERTIFICATE", "KEY", "AUTHORITY", "REVOKED"] {
      settings["AIOND_TLS_\(file)"] = nil
    }
    try #require(settings.updateValue("\(folder)/backups", forKey: "AIOND_BACKUP_FOLDER") != nil)
    try FileManager.default.createDirectory(
      atPath: "\(folder)/backups", withIntermediateDirectories: true)
    settings["AIOND_JOIN_PATIENCE"] = "1h"
    return settings
  }

  /// Runs `body` with a group that has those settings, and has not been started.
  static func run(
    members: Int, overriding: [String: String] = [:], usesTLS: Bool = false,
    _ body: (ClusterRig) async throws -> Void
  ) async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "aion-rig-\(UUID())").path
    let certificates = usesTLS ? try DevelopmentCertificates(in: "\(folder)/certs") : nil
    let rig = try ClusterRig(
      program: #require(ProgramPath.find("aiond")), folder: folder, founders: members,
      options: usesTLS ? ["--tls-revoked", "\(folder)/certs/revoked.txt"] : [],
      settings: try settings(in: folder).merging(overriding) { $1 }, certificates: certificates,
      hasAPI: true, timeout: .hour)
    defer { rig.close() }
    try await body(rig)
  }

  private enum Value: Decodable {
    case text(String)
    case object([String: Value])

    init(from decoder: any Decoder) throws {
      let single = try decoder.singleValueContainer()
      if let members = try? single.decode([String: Value].self) {
        self = .object(members)
      } else {
        self = .text(try (try? single.decode(String.self)) ?? "\(single.decode(Bool.self))")
      }
    }
  }

  private static func flattened(_ value: Value, as name: String) -> [String: String] {
    switch value {
    case .text(let text): [name.replacing("AIOND_DISTRIBUTED", with: "AIONDB"): text]
    case .object(let members):
      members.reduce(into: [:]) { all, member in
        all.merge(flattened(member.value, as: "\(name)_\(member.key.uppercased())")) { $1 }
      }
    }
  }
}

extension ClusterRig {
  /// Both outputs.
  @discardableResult
  func aionctl(_ words: String, ending status: Int32 = 0) async throws -> String {
    let ended = try await Ended(
      "aionctl", words.split(separator: " ").map(String.init) + clientOptions)
    #expect(ended.status == status, "\(words): \(ended.errors)")
    return ended.output + ended.errors
  }

  func untilAllVote() async throws {
    try await wait("\(numbers.count) voters that are ready") { pages in
      pages.values.count { $0.isReady && $0.members.count(where: \.isVoter) == numbers.count }
        == numbers.count
    }
  }

  /// Stops a member, and moves its directory aside.
  @discardableResult
  func setAside(_ number: Int) throws -> String {
    try kill(number)
    let aside = "\(try directory(of: number)).\(UUID())"
    try FileManager.default.moveItem(atPath: try directory(of: number), toPath: aside)
    return aside
  }

  /// The exit status and the last words of a subcommand that fails.
  func refusal(of number: Int, by subcommand: String...) -> (status: Int32, log: String)? {
    do throws(RigFailure) { try prepare(number, by: subcommand) } catch {
      if case .ended(_, let status, let log) = error { return (status, log) }
    }
    return nil
  }
}
