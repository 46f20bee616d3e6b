import Foundation
import TestSupport

/// Protocol Buffers' own compiler with this project's schema.
public enum Protoc {
  /// The text form of a message.
  public static func decode(
    _ bytes: [UInt8], as message: String, in file: String
  ) throws -> String {
    String(decoding: try run("--decode", bytes, message, file), as: UTF8.self)
  }

  /// The bytes of a message in text form.
  public static func encode(
    _ text: String, as message: String, in file: String
  ) throws -> [UInt8] {
    try run("--encode", Array(text.utf8), message, file)
  }

  /// It does not understand its input.
  public struct Failure: Error {
    public let errors: String
  }

  private static func run(
    _ action: String, _ input: [UInt8], _ message: String, _ file: String
  ) throws -> [UInt8] {
    let schema = Checkout.file("Docs/schema").path
    let ended = try Program.run(
      "protoc", ["\(action)=aion.v1.\(message)", "-I", schema, "aion/v1/\(file).proto"],
      input: input)
    guard ended.exitCode == 0 else { throw Failure(errors: ended.errors) }
    return ended.outputBytes
  }
}
