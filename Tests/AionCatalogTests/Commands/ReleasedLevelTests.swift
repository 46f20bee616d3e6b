import AionCatalog
import AionModel
import Foundation
import TestSupport
import Testing

/// A member of an earlier release stops at a command or record that it cannot read. Only a level
/// that no release knows keeps those out of its log.
@Suite("The commands and records of each release keep their levels")
struct ReleasedLevelTests {
  private let frozen: FrozenLevels

  init() throws { frozen = try FrozenLevels() }

  @Test("A new command or kind of record needs a level that no release has")
  func today() {
    for complaint in frozen.complaints(about: Feature.all) { Issue.record("\(complaint)") }
  }

  @Test("The check names the next level for a new feature, and notices a changed one")
  func check() {
    let (last, next) = (frozen.last.level, frozen.last.level.rawValue + 1)
    func complaints(adding feature: Feature) -> [String] {
      frozen.complaints(about: frozen.features + [feature])
    }
    #expect(complaints(adding: Feature("command 99 trial", at: FeatureLevel(next))) == [])
    for name in ["command 99 trial", "record 99 trial", "command 25 openSession"] {
      let found = complaints(adding: Feature(name, at: last))
      #expect(found.map { $0.contains("give it level \(next)") } == [true], "\(found)")
    }
    #expect(frozen.complaints(about: Array(frozen.features.dropLast())).count == 1)
  }

  @Test("A command that a member must know is not proposed before the group has its level")
  func needed() {
    for command in CommandRow.commands where command.kind != "raiseFeatureLevel" {
      #expect(command.levels.needed == command.levels.known, "give \(command.kind) `.since(…)`")
    }
  }

  @Test("This release knows the levels of all its commands and records")
  func newest() {
    for feature in Feature.all {
      #expect(
        FeatureLevel.newest >= feature.level,
        "in FeatureLevel.swift, set `newest` to \(feature.level) and add the level to `summary`")
    }
  }

  @Test("Every earlier release is frozen, and the last is that of tools/test api and upgrade")
  func complete() throws {
    let minor = try #require(Int(Release.version.split(separator: ".")[1]))
    #expect(
      frozen.releases.map(\.version) == (1..<minor).map { "0.\($0).0" },
      "freeze the last release, as fixtures/releases/README.md says")
    let script = try Checkout.text(of: "tools/lib/released.sh")
    let notes = try Checkout.text(of: "CHANGELOG.md")
    #expect(script.contains("previous_commit=\(frozen.last.commit)\n"))
    for release in frozen.releases {
      #expect(notes.contains("| \(release.version) | `\(release.commit)`"))
    }
  }
}

/// A command or a kind of record at one level. Later forms of a command have higher levels.
private struct Feature: Hashable {
  /// As in the fixture: `command 25 openSession`.
  let name: String
  let level: FeatureLevel

  init(_ name: String, at level: FeatureLevel) {
    self.name = name
    self.level = level
  }

  /// Other tests demand samples with every field of each command.
  static let all: [Feature] =
    Command.kinds.flatMap { kind in
      Set(CommandRow.commands.filter { $0.kind == kind.name }.map(\.levels.known)).sorted().map {
        Feature("command \(kind.field) \(kind.name)", at: $0)
      }
    }
    + ClusterSnapshot.recordKinds.map {
      Feature("record \($0.kind.field) \($0.kind.name)", at: $0.kind.level)
    }
}

private struct FrozenLevels {
  typealias Release = (version: String, commit: String, level: FeatureLevel)

  private(set) var releases: [Release] = []
  private(set) var features: [Feature] = []

  var last: Release { releases[releases.count - 1] }

  init() throws {
    for line in try Checkout.text(of: "fixtures/releases/levels.txt").split(separator: "\n") {
      let words = line.split(separator: " ").map(String.init)
      let level = FeatureLevel(try #require(words.count == 5 ? UInt32(words[4]) : nil, "\(line)"))
      if words[0] == "release" {
        releases.append((words[1], words[2], level))
      } else {
        features.append(Feature(words.prefix(3).joined(separator: " "), at: level))
      }
    }
  }

  func complaints(about present: [Feature]) -> [String] {
    let early = present.filter { $0.level <= last.level && !features.contains($0) }.map {
      "\($0.name) has level \($0.level), but no release can read it; give it level "
        + "\(last.level.rawValue + 1)"
    }
    return early
      + features.filter { !present.contains($0) }.map {
        "\($0.name) was released at level \($0.level), and must stay so"
      }
  }
}
