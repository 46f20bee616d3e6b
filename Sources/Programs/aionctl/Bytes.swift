import AionFiles
import AionModel
import AionOutput
import AionRPC
import ArgumentParser

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#else
  import Darwin
#endif

// The engine's bytes, on the command line and in the output.

extension [UInt8] {
  static let printingHelp = """
    A pipe or a file gets the bytes as they are. A terminal and JSON get text, in which a \
    backslash is doubled and \\xNN stands for a byte that cannot be shown. JSON also has them \
    without escapes, as text or else in base64.
    """

  init(argument: String) throws {
    guard let bytes = [UInt8](escaped: argument) else {
      throw ValidationError(
        "in '\(argument.shown)', write a backslash as \\\\, and a byte as \\xNN")
    }
    self = bytes
  }

  /// - Parameter file: `-` for standard input.
  init(file: String, _ limit: ByteCount) throws {
    do { self = try TextFile.bytes(of: file == "-" ? "/dev/stdin" : file, atMost: limit) } catch {
      throw ValidationError(error.description)
    }
  }
}

extension Printing {
  func print(_ bytes: [UInt8], orInJSON sheet: Sheet) {
    if format == .json { return print(sheet) }
    guard isatty(STDOUT_FILENO) == 1 else { return StandardOutput.write(bytes) }
    let lines = bytes.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
    let text = lines.map { Array($0).escaped }.joined(separator: "\n")
    StandardOutput.print(text, terminator: text.hasSuffix("\n") ? "" : "\n")
  }
}
