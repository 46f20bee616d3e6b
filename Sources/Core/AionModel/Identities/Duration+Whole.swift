// Dividing by `.milliseconds(1)` would give a `Double`, which is not exact for long times.

extension Duration {
  /// Rounded toward zero, and clamped to the range of `Int64`.
  package var wholeMilliseconds: Int64 { Int64(clamping: attoseconds / 1_000_000_000_000_000) }

  /// Rounded toward zero, and clamped to the range of `Int64`: about 292 years.
  package var wholeNanoseconds: Int64 { Int64(clamping: attoseconds / 1_000_000_000) }
}
