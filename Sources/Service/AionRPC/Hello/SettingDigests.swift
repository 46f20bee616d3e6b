package import AionModel

/// A hash of the value of each setting that should be the same on all members, by its name.
package typealias SettingDigests = [String: UInt64]

/// A member that compares its settings with those of the members that connect to it.
package protocol SettingsHost: Sendable {
  var settings: SettingDigests { get }

  /// - Parameter settings: Empty for a member of an earlier release.
  func met(_ peer: ReplicaID, with settings: SettingDigests)
}
