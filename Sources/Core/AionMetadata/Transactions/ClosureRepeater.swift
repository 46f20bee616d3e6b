package import AionCatalog

/// A control plane that can have a closure run again without a conflict, as `CrashTest` does.
package protocol ClosureRepeater {
  /// Asked once for each transaction, after the first run of its closure.
  func repeatsClosure(writing batch: @autoclosure () -> CommandBatch) -> Bool
}
