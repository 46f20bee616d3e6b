import Foundation
import TestSupport
import Testing

/// `--print-config` shows what is declared: the other two places are held against it.
@Suite("What people read of each setting of aiond", .timeLimit(.minutes(5)))
struct SettingsTests {
  /// Lines are not wrapped.
  private let environment = ["COLUMNS": "1000"]

  /// The sentence of each setting with its values and its default, by its key.
  private func declarations() async throws -> [String: String] {
    let printed = try await Ended(
      "aiond", ["--print-config", "--data", "/nowhere"], environment: environment)
    #expect(printed.status == 0, "\(printed.errors)")
    let pairs = printed.output.matches(of: #/  // (.+)\n  (?:// )?"([\w.]+)": /#)
      .map { (String($0.2), String($0.1)) }
    #expect(pairs.count > 45)
    return Dictionary(uniqueKeysWithValues: pairs)
  }

  /// The flags without a value, as `--help` lists them.
  private func valuelessFlags(in help: String) -> Set<String> {
    Set(help.matches(of: #/\n  (--[\w\-]+)(?:, --[\w\-]+)*(?! <)\s/#).map { String($0.1) })
  }

  @Test("Docs/Reference/Settings.md has every setting, as it is declared, and no other")
  func page() async throws {
    let file = Checkout.file("Docs/Reference/Settings.md")
    let rows = try String(contentsOf: file, encoding: .utf8)
      .matches(of: /\n\| `([\w.]+)` \| ([^|]+) \| ([^|]+) \| ([^|]+) \|/)
    let documented = Dictionary(
      rows.map { (String($0.1), "\($0.4) (\($0.2); default: \($0.3))") },
      uniquingKeysWith: { first, _ in "\(first), and a second row" })
    let declared = try await declarations()
    for key in Set(documented.keys).union(declared.keys).sorted() {
      #expect(documented[key] == declared[key], "correct the row of \(key)")
    }
  }

  @Test("--help has a flag for each, with the same words")
  func help() async throws {
    let help = try await Ended("aiond", ["--help"], environment: environment)
    #expect(help.status == 0)
    let lines = help.output.replacing(/\s+/, with: " ")
    let valueless = valuelessFlags(in: help.output)
    let declared = try await declarations()
    // Only a setting that is read is printed. The others are --config, --print-config, --version.
    #expect(help.output.matches(of: #/\n  --[a-z]/#).count == declared.count + 3)
    for (key, sentence) in declared {
      let flag = "--" + key.replacing(/[._]/, with: "-")
      #expect(lines.contains(" \(flag)"), "no \(flag)")
      let isValueless = valueless.contains(flag)
      let words = isValueless ? sentence.replacing(#/ \(true or false.*/#, with: "") : sentence
      #expect(lines.contains(words), "\(flag) says something else than \(words)")
    }
  }

  @Test("Each flag without a value sets its setting")
  func valuelessFlags() async throws {
    let help = try await Ended("aiond", ["--help"], environment: environment)
    let flags = Set(try await declarations().keys.map { "--" + $0.replacing(/[._]/, with: "-") })
    let given = valuelessFlags(in: help.output).intersection(flags)
    #expect(given.isSuperset(of: ["--must-exist", "--moved", "--insecure-beyond-loopback"]))
    let printed = try await Ended(
      "aiond", ["--print-config", "--data", "/nowhere"] + given.sorted(), environment: environment)
    let origins = printed.output.matches(of: /\/\/ flags, (--[\w\-]+)\n/).map { String($0.1) }
    #expect(
      Set(origins) == given.union(["--data"]),
      "\(printed.errors)")
  }

  @Test("Each flag sets its setting, by each of its names")
  func flags() async throws {
    let given = [
      "snapshot-after": "1MiB", "queued-writes": "7", "connections": "9", "commit-delay": "1ms",
      "join-timeout": "2s", "log-history": "1GiB", "upgrade": "automatic", "log-level": "debug",
      "name": "a", "listen": "127.0.0.1:7", "http": "", "join": "h:1", "anonymous": "reader",
      "distributed-sharding-replication-factor": "5", "distributed-sharding-enabled": "true",
    ]
    let printed = try await Ended(
      "aiond",
      ["--print-config", "--data", "/nowhere", "--moved"]
        + given.flatMap { ["--\($0.key)", $0.value] }, environment: environment)
    let origins = printed.output.matches(of: /\/\/ flags, --([\w\-]+)\n/).map { String($0.1) }
    let expected = given.keys.map { name in
      ["commit-delay": "gathering", "join-timeout": "join-patience"][name] ?? name
    }
    #expect(Set(origins) == Set(expected + ["data", "moved"]), "\(printed.errors)")
    #expect(printed.output.contains("\"distributed.sharding.replication_factor\": \"5\""))
    #expect(printed.output.contains("\"gathering\": \"1ms\""))
  }
}
