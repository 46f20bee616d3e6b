import Foundation
import TestSupport
import Testing

/// The `console` blocks of a page: commands after `$ `, each with what it prints.
struct PageSession {
  private var steps: [(command: String, output: String)] = []

  /// - Parameter heading: The section whose blocks count.
  init(of page: String, under heading: String) throws {
    let sections = try Checkout.text(of: page).components(separatedBy: "\n## ")
    let section = try #require(sections.first { $0.hasPrefix("\(heading)\n") })
    for block in section.components(separatedBy: "```console").dropFirst() {
      for step in block.components(separatedBy: "```")[0].components(separatedBy: "\n$ ")
        .dropFirst()
      {
        let command = step.prefix { $0 != "\n" }
        steps.append((String(command), String(step.dropFirst(command.count))))
      }
    }
    try #require(!steps.isEmpty)
  }

  /// Runs the commands in `folder`, where `Docs` is this project's.
  func check(in folder: Folder, replacing words: [String: String] = [:]) async throws {
    let programs = URL(filePath: try #require(Program.find("aionlog"))).deletingLastPathComponent()
    let start = "PATH=$1:$PATH; cd \"$2\"; ln -sfn \"$3\" Docs; "
    for (command, output) in steps {
      let line = words.reduce(command) { $0.replacing($1.key, with: $1.value) }
      let run = try await Program.run(
        "bash", ["-c", start + line, "-", programs.path, folder[""], Checkout.file("Docs").path])
      #expect(Self.stable(run.output) == Self.stable(output), "$ \(command)\n\(run)")
    }
  }

  /// Without times, the cluster's id, the program that has written, and the sizes that vary with
  /// how those compress.
  private static func stable(_ text: String) -> [Substring] {
    text.replacing(/\*\S*\[\d+\]|[\w.-]+\[\d+\]/, with: "*").replacing(
      /\d{4}-[\d-]+T[\d:.]+Z|\b[0-9a-f]{32}\b|\b\d{13,}\b|\b\d+ B\b|\b\d\.\d\b/, with: "*"
    )
    .split(whereSeparator: \.isWhitespace)
  }
}
