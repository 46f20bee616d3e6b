import AionInspection
import Foundation

private func openMoved(directory: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.isMoved = true
  let store = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return store
}

private func openStrictly(directory: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.mustExist = true
  configuration.refusesCopies = true
  let store = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return store
}

private func openWithLongHistory(directory: String) async throws -> DurableControlPlane {
  var configuration = DurableConfiguration()
  configuration.historyTime = .seconds(7 * 86_400)
  configuration.historySize = .gibibytes(10)
  let store = try await DurableControlPlane.open(at: directory, configuration: configuration)
  return store
}

private func deletePlansByMistake(directory: String) async throws {
  let store = try await openWithLongHistory(directory: directory)
  try await store.put(Plan(seats: 1), at: "free", in: plans)
  try await store.put(Plan(seats: 50), at: "gold", in: plans)

  try await store.writing(as: "anna", because: "ticket 812") {
    try await store.deleteAll(from: plans)
  }
  await store.close()
}
