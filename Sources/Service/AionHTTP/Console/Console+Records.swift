import AionCatalog
import AionModel

extension Console {
  func policies() -> Content {
    func cell(_ items: [some CustomStringConvertible]) -> HTML {
      items.isEmpty ? "–" : "\(items.map(\.description).joined(separator: ", "))"
    }
    let all = state.policies()
    let rows = all.lazy.map { policy -> [HTML] in
      let targets = state.targets(ofPolicy: policy.name).prefix(20).map { target in
        switch target {
        case .cluster: "the cluster"
        case .database(let id): state.database(id)?.name ?? "\(id)"
        case .table(let key): name(of: key)
        }
      }
      return [
        "\(policy.name)", "\(policy.voters)", cell(policy.requiredAttributes),
        cell(policy.spreadAttributes), cell(policy.leasePreferences), cell(targets),
      ]
    }
    let table = HTML.table(
      ["Policy", "Voters", "Requires", "Spreads by", "Prefers leaders", "Attached to"], rows,
      of: all.count, else: "No policy is stored, so the settings hold for all shards.")
    let note = HTML.note("\(command("aionctl policies")) says how many shards comply.")
    return Content(title: "Policies", body: "<section>\(table)\(note)</section>")
  }

  func dropped() -> Content {
    let all = state.keptObjects().sorted { $0.dropped > $1.dropped }
    let rows = all.lazy.map { kept -> [HTML] in
      let id = kept.key.database
      // A table comes back only after its database.
      let parent = state.kept(.database(id))
      let database = (state.database(id) ?? parent?.database)?.name ?? "\(id)"
      let undo = kept.table.flatMap { parent == nil ? "tables undrop \($0.key)" : nil }
      return [
        "\(database)", "\(kept.table?.qualifiedName ?? "–")",
        "\((kept.until ?? parent?.until)?.description ?? "it is purged")",
        command("aionctl \(undo ?? "databases undrop \(id)")"),
      ]
    }
    let table = HTML.table(
      ["Database", "Table", "Kept until", "To bring it back"], rows, of: all.count,
      else: "Nothing that was dropped is kept.")
    return Content(title: "Dropped tables and databases", body: "<section>\(table)</section>")
  }
}
