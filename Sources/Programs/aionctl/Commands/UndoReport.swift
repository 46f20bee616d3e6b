import AionInspection
import AionModel
import AionOutput
import AionText

/// How `aionctl metadata undo` shows its plan.
struct UndoReport {
  /// More would push the question off the screen.
  private static let shown = (writes: 8, skips: 4, names: 3)

  let plan: UndoPlan
  let isTable: Bool
  let isWhole: Bool

  var sheet: Sheet {
    var sheet = Sheet("step", "key", "index", "value", "reason")
    for write in plan.writes.prefix(isWhole ? .max : Self.shown.writes) {
      let (step, value): (String, String?) =
        switch write.step {
        case .put(let value, _): ("put", value.escaped)
        case .delete: ("delete", nil)
        case .add(let amount): ("add", "\(amount)")
        }
      sheet.add(
        .text(step), .text(write.key.bytes.escaped), .number(write.index.rawValue),
        .init(isTable ? value?.cut(to: ByteCount(60)) : value),
        write.removesExpiry ? "and remove its expiry" : .none)
    }
    for (key, reason) in plan.skips.prefix(isWhole ? .max : Self.shown.skips) {
      sheet.add("skip", .text(key.bytes.escaped), .none, .none, .text(reason.rawValue))
    }
    return sheet
  }

  func summary(of entries: ClosedRange<LogIndex>, by authors: [String]) -> [String] {
    let (first, last) = (entries.lowerBound, entries.upperBound)
    var lines = [
      "the changes are in \(first == last ? "entry \(first)" : "entries \(first) to \(last)"), by "
        + list(authors, separator: "; "),
      counts + (plan.batchCount > 1 ? ". It takes \(plan.batchCount) batches" : ""),
    ]
    if !isWhole, plan.writes.count > Self.shown.writes || plan.skips.count > Self.shown.skips {
      lines.append("the table has only the first steps; --dry-run prints all")
    }
    guard !plan.partial.isEmpty else { return lines }
    return lines + [
      "warning: it takes back only a part of \(counted(plan.partial.count, "transaction")), at "
        + "index \(list(plan.partial.map(\.description), separator: ", ", isWhole: isWhole))"
    ]
  }

  /// Why nothing is written without `--partial`, and what to do.
  var adviceOnPartial: [String] {
    let ofCatalog = plan.catalogChanges.prefix(Self.shown.names).map { entry, command in
      "entry \(entry) has also changed the catalog, which an undo cannot take back: "
        + command.description.cut(to: ByteCount(200))
        + (command.wayBack.map { "; use \($0)" } ?? "")
    }
    let advice =
      ofCatalog.isEmpty
      ? "widen the prefix or the range of entries, or add --partial"
      : "reverse the changes of the catalog yourself, and add --partial for the keys"
    return ofCatalog + ["nothing was changed; \(advice)"]
  }

  private var counts: String {
    var (puts, deletions, counters) = (0, 0, 0)
    for write in plan.writes {
      switch write.step {
      case .put: puts += 1
      case .delete: deletions += 1
      case .add: counters += 1
      }
    }
    let reasons = UndoPlan.Reason.allCases.compactMap { reason in
      let count = plan.skips.count { $0.reason == reason }
      return count > 0 ? "\(count) \(reason.rawValue)" : nil
    }
    return "the plan puts back \(counted(puts, "key")), "
      + (counters > 0 ? "corrects \(counted(counters, "counter")), " : "")
      + "deletes \(deletions) and skips \(plan.skips.count)"
      + (reasons.isEmpty ? "" : " (\(reasons.joined(separator: ", ")))")
      + "; \(plan.unchanged) are as they were"
  }

  private func list(_ names: [String], separator: String, isWhole: Bool = false) -> String {
    let first = names.prefix(isWhole ? .max : Self.shown.names)
    let rest = names.count > first.count ? ["and \(names.count - first.count) more"] : []
    return (first + rest).joined(separator: separator)
  }
}

extension SelectedChanges.DoubtfulUndo {
  var refusal: ClusterError {
    let reason =
      earlierStart.map {
        "has undone some of these entries together with earlier ones, so it is not known what is "
          + "left of them; select all that it has undone, with --from \($0)"
      } ?? "says that it has undone some of these entries, but has written other values; read it "
      + "with aionlog dump DIR --from \(index) --to \(index), and correct the keys by hand"
    return .other(sqlState: "55000", message: "nothing was changed: entry \(index) \(reason)")
  }
}

extension Command {
  /// The command of `aionctl` that takes it back.
  fileprivate var wayBack: String? {
    switch self {
    case .dropKeeping(.table, _): "aionctl tables undrop"
    case .dropKeeping(.database, _), .dropHidingKeys: "aionctl databases undrop"
    default: nil
    }
  }
}
