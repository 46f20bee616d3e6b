import AionCluster
import AionInspection
import AionModel
import Testing

@Suite("Which saved state has the writes of all others")
struct HistoriesTests {
  private static let restored = ClusterID(1).restored(random: 2)

  private func backup(
    _ path: String, _ index: UInt64, at second: Int, founding: UInt64? = 7, cluster: ClusterID = 1
  ) -> SavedState {
    var state = SavedState(
      path: path, cluster: cluster, index: LogIndex(index),
      time: WallTime.epoch.later(by: .seconds(second)), digest: path)
    if let founding { state.foundings = [.init(of: cluster, incarnation: founding)] }
    return state
  }

  private func directory(
    _ path: String, _ index: UInt64, at second: Int, member: ReplicaID = 1, term: Term = 1,
    founding: UInt64 = 7, cluster: ClusterID = 1
  ) -> SavedState {
    var state = backup(path, index, at: second, founding: founding, cluster: cluster)
    state.member = (member, term)
    return state
  }

  /// - Parameter replayed: The digest that the log of any directory gives.
  private func newest(
    _ states: SavedState..., origin: SavedState? = nil, replayed: String? = nil
  ) -> String? {
    let origins = origin.map { [Self.restored: $0] } ?? [:]
    let answers = [states, states.reversed()].map {
      Histories(of: $0, origins: origins) { _, _ in replayed }.newest?.path
    }
    #expect(answers[0] == answers[1], "the order must not matter")
    return answers[0]
  }

  @Test("Within a founding the index decides, and among its members the term comes first")
  func oneFounding() {
    #expect(newest(backup("fast clock", 5, at: 99), backup("new", 9, at: 2)) == "new")
    #expect(newest(directory("old", 5, at: 1), backup("new", 9, at: 2)) == "new")
    #expect(newest(directory("new", 9, at: 2), backup("old", 5, at: 1)) == "new")
    #expect(
      newest(directory("deposed", 9, at: 3), directory("new", 8, at: 2, member: 2, term: 2))
        == "new")
  }

  @Test("A file of snapshot save that is only older is told from another history")
  func onlyOlder() {
    func later(_ old: SavedState, replayed: String? = nil) -> String? {
      Histories(of: [old, directory("data", 900, at: 5)], origins: [:]) { _, _ in replayed }
        .newestButForSavedFiles?.path
    }
    #expect(later(backup("file", 500, at: 1, founding: nil)) == "data")
    #expect(later(backup("file", 500, at: 9, founding: nil)) == nil)
    #expect(later(backup("file", 500, at: 1, founding: 8)) == nil)
    #expect(later(backup("file", 500, at: 1, founding: nil), replayed: "other") == nil)
  }

  @Test("An emptied group never passes for the newest", arguments: [3, 900] as [UInt64])
  func emptied(index: UInt64) {
    let real = backup("real", 500, at: 1)
    #expect(newest(real, backup("emptied", index, at: 2, founding: 8)) == nil)
    #expect(newest(real, directory("emptied", index, at: 2, cluster: 5)) == nil)
    let byHand = backup("real", 500, at: 1, founding: nil)
    #expect(newest(byHand, directory("emptied", index, at: 2, founding: 8)) == nil)
  }

  @Test("A directory that was rolled back and written differs from the backup of the lost writes")
  func rolledBack() {
    let lost = backup("lost", 500, at: 1)
    #expect(newest(lost, directory("behind", 420, at: 2)) == nil)
    #expect(newest(lost, directory("past it", 600, at: 2), replayed: "other") == nil)
    #expect(newest(lost, directory("equal", 500, at: 2)) == nil)
  }

  @Test("A moved directory has what its original saved before the move, and no more")
  func forked() {
    var copy = directory("copy", 600, at: 3, founding: 9)
    copy.record.fork(from: .init(of: 1, incarnation: 7), at: 400, as: .init(of: 1, incarnation: 9))
    #expect(newest(copy, backup("before", 400, at: 1)) == "copy")
    #expect(newest(copy, backup("after", 401, at: 2)) == nil)
  }

  @Test("A backup without a founding is placed by a log, or by the files around it")
  func byHand() {
    let own = backup("own", 500, at: 5, founding: nil)
    #expect(newest(own, directory("log", 600, at: 6), replayed: "own") == "log")
    #expect(newest(own, directory("log", 400, at: 4)) == "own")
    #expect(
      newest(own, directory("log", 400, at: 4), backup("other", 9, at: 1, founding: 8)) == nil)
    var scheduled = backup("scheduled", 600, at: 6)
    #expect(newest(own, scheduled) == nil)
    scheduled.oldest = BackupFile(savedAt: .epoch, by: .init(of: 1, incarnation: 7), through: 1)
    #expect(newest(own, scheduled) == "scheduled")
  }

  @Test("A restored group replaces its origin, unless that has more, has gone on, or is named")
  func successor() {
    let new = directory("new", 10 << 20, at: 20, cluster: Self.restored)
    var old = directory("old", 500, at: 9)
    #expect(newest(new, old) == "new")
    #expect(newest(new, directory("gone on", 500, at: 11)) == nil)
    #expect(newest(new, old, origin: backup("", 400, at: 8)) == nil)
    old.isNamed = true
    #expect(newest(new, old) == nil)
    #expect(newest(new, old, origin: backup("", 501, at: 9)) == "new")
  }
}
