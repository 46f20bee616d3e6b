/// A control plane that has locked its directory, so that no other process has it open. If a hold
/// was taken while the same directory was open earlier, its holder can no longer renew it or write
/// under it. A new holder therefore need not wait for that hold's TTL.
package protocol DirectoryOwner {
  /// A text that identifies the directory. It differs for every other directory, even for a copy of
  /// this one. Nil if the file system cannot tell a copy from its original.
  var directoryMark: String? { get }
}
