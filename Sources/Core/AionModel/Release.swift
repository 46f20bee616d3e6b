/// The release of aion-cluster that a program was built from.
public enum Release {
  /// The name of the release (CHANGELOG.md). Files and messages have their own
  /// versions.
  public static let version = "0.10.0"
}
