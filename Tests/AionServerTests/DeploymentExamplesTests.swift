import Foundation
import TestSupport
import Testing

/// What engines make of these files. `tools/test package` runs their commands.
@Suite("The examples for compose and Kubernetes")
struct DeploymentExamplesTests {
  /// The file without its comments.
  private func example(_ name: String) throws -> String {
    try Checkout.text(of: "Docs/Examples/\(name)")
      .split(separator: "\n").filter { !$0.drop { $0 == " " }.hasPrefix("#") }
      .joined(separator: "\n")
  }

  @Test("Each member of compose has a volume, whose name cannot be taken for a drive letter")
  func volumes() throws {
    let text = try example("compose.yaml")
    let names = Set(text.matches(of: #/([\w-]+):/var/lib/aiond/#).map { String($0.1) })
    #expect(names.subtracting(["authority"]).count == 3)
    for name in names { #expect(name.count > 1 && text.contains("\(name): {}"), "\(name)") }
  }

  @Test("Each has the settings of the checklist", arguments: ["compose.yaml", "kubernetes.yaml"])
  func checklist(file: String) throws {
    let text = try example(file)
    // Compose has one machine.
    let optional = file == "compose.yaml" ? ["AIOND_ZONE", "AIOND_HTTP"] : []
    for (name, value) in try Checklist.written() where !optional.contains(name) {
      let line = text.split(separator: "\n").first { $0.contains(name) }
      #expect(line != nil, "\(name)")
      guard ["true", "zone", "10s", "1GiB"].contains(value) else { continue }
      #expect(line?.contains(value) == true, "\(name)")
    }
  }

  @Test("Kubernetes updates no pod by itself: it would not wait for one that is down")
  func updates() throws {
    #expect(try example("kubernetes.yaml").contains("updateStrategy: { type: OnDelete }"))
  }

  @Test(
    "The pod meets the level \"restricted\"",
    arguments: [
      "runAsNonRoot: true", "seccompProfile: { type: RuntimeDefault }",
      "allowPrivilegeEscalation: false", "capabilities: { drop: [ALL] }",
    ])
  func restricted(setting: String) throws {
    #expect(try example("kubernetes.yaml").contains(setting))
  }

  @Test("The image has a version, without which it is pulled at each start")
  func image() throws {
    #expect(try example("kubernetes.yaml").contains(#/image: &image aiond:\d/#))
  }
}
