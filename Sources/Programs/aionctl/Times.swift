import ArgumentParser

extension Duration {
  /// The value of an option of `hold` or `metadata keep`, which is a day at most.
  ///
  /// - Parameter least: In seconds.
  init(argument text: String, of option: String, atLeast least: Double = 0) throws {
    guard let seconds = ConnectionSettings.seconds(in: text), (least...86_400).contains(seconds)
    else {
      throw ValidationError("\(option) is a time such as 500ms or 10s, from \(least) s to a day")
    }
    self = .seconds(seconds)
  }

  /// The time until a key's deadline.
  init(ttl text: String) throws {
    let longest = 30.0 * 365 * 86_400
    guard let seconds = ConnectionSettings.seconds(in: text), (0.001...longest).contains(seconds)
    else { throw ValidationError("write a time such as 500ms, 10s or 7d, from 1 ms to 30 years") }
    self = .milliseconds(Int64((seconds * 1_000).rounded()))
  }
}
