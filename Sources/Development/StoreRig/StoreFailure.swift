/// An unexpected result of a step.
package struct StoreFailure: Error, CustomStringConvertible {
  package var description: String

  package init(_ description: String) { self.description = description }
}
