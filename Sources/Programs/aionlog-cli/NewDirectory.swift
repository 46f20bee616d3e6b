import AionInspection
import AionModel
import ArgumentParser

/// Checks the options with which `repair` and `recover` make a directory.
///
/// - Parameter sources: The directories that are only read.
func validateNewDirectory(_ path: String?, name: String?, sources: [String]) throws {
  do throws(ClusterError) {
    if let name { _ = try NodeID(name) }
  } catch {
    throw ValidationError("--name: \(error.message)")
  }
  do throws(RepairRefusal) {
    if let path { try RepairPlan.requirePlace(ofDirectory: path, outside: sources) }
  } catch {
    throw ValidationError(error.reason)
  }
}
