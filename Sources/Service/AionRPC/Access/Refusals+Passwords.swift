public import AionModel

extension Refusals {
  /// The role has the last password, without which SQL logins would need none.
  public static let lastPassword = NamedRefusal("ZA100") { (role: String) in
    "role \"\(role)\" has the last password, and without one any name would log in to SQL as "
      + "a superuser; first give another role a password: "
      + "aionctl roles create NAME --superuser --password"
  }
}
