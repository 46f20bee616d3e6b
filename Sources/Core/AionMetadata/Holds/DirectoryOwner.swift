/// A control plane that has its directory to itself, by the directory's lock. So a hold that was
/// taken through an earlier opening of that directory can no longer be renewed or used.
package protocol DirectoryOwner {
  /// Tells the directory from all others, also from its copies; nil if the system cannot.
  var directoryMark: String? { get }
}
