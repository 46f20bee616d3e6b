import TestSupport
import Testing

@Suite("The HTTP interface of the previous release")
struct ReleasedInterfaceTests {
  private let today: OpenAPIFile

  init() throws { today = try OpenAPIFile() }

  @Test("Every route, parameter, member and type is still there, and no request needs more")
  func kept() throws {
    let released = try OpenAPIFile("fixtures/releases/0.9.0/openapi.json")
    #expect(released.operations.count == 92)
    #expect(Comparison(old: released, new: today).losses == [])
  }

  @Test("The comparison finds what the older file lacks")
  func finds() throws {
    let text = try Checkout.text(of: "fixtures/releases/0.9.0/openapi.json")
    let older = try OpenAPIFile(text: text.replacing("\"kept\":", with: "\"other\":"))
    let losses = Comparison(old: today, new: older).losses
    #expect(losses.contains { $0.hasSuffix("kept is gone") })
  }
}

/// What a client of the old file would miss in the new one.
private struct Comparison {
  typealias Object = OpenAPIFile.Object

  let old: OpenAPIFile
  let new: OpenAPIFile

  var losses: [String] {
    let kept = new.operations
    return old.operations.flatMap { operation in
      let same = kept.first { $0.method == operation.method && $0.path == operation.path }
      return losses(from: operation.description, to: same?.description, at: operation.name)
    }
  }

  private func losses(from before: Any, to after: Any?, at place: String) -> [String] {
    guard let after else { return ["\(place) is gone"] }
    if let list = before as? [Any] {
      let kept = after as? [Any] ?? []
      let names = list.map { name(of: $0, in: old) }
      let demanded = kept.filter {
        new.resolved($0)["required"] as? Bool == true && !names.contains(name(of: $0, in: new))
      }
      return demanded.map { "\(place) needs \(name(of: $0, in: new))" }
        + zip(list, names).flatMap { element, wanted in
          losses(
            from: element, to: kept.first { name(of: $0, in: new) == wanted },
            at: "\(place)/\(wanted)")
        }
    }
    guard before is Object else { return "\(before)" == "\(after)" ? [] : ["\(place) has changed"] }
    var (was, now) = (old.resolved(before), new.resolved(after))
    var found: [String] = []
    // An answer may promise more than before, and a request may demand less.
    if !place.contains("/responses") {
      let needs = [was.removeValue(forKey: "required"), now.removeValue(forKey: "required")].map {
        Set($0 as? [String] ?? ($0 as? Bool == true ? ["a value"] : []))
      }
      found = needs[1].subtracting(needs[0]).map { "\(place) needs \($0)" }
    }
    return found
      + was.filter { !(["description", "summary"].contains($0.key) && $0.value is String) }
      .flatMap { losses(from: $0.value, to: now[$0.key], at: "\(place)/\($0.key)") }
  }

  private func name(of element: Any, in file: OpenAPIFile) -> String {
    let object = file.resolved(element)
    return "\(object["name"] ?? object["title"] ?? element)"
  }
}
