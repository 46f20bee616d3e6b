import AionModel

/// A hash of the value of each setting that should be the same on all members, by its name.
package typealias SettingDigests = [String: UInt64]
