extension Duration {
  /// A caller's time limit, cut to ten years. A longer one means "for ever", and would overflow
  /// when it is added to an instant or converted to nanoseconds.
  var bounded: Duration { min(max(self, .zero), .seconds(10 * 365 * 86_400)) }
}
