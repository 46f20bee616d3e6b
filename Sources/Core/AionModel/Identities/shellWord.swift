/// The text as it is typed in a shell.
package func shellWord(_ text: String) -> String {
  let isPlain = text.unicodeScalars.allSatisfy {
    $0.properties.isAlphabetic || "0123456789/._-+:@%,=".unicodeScalars.contains($0)
  }
  guard !isPlain || text.isEmpty || text.unicodeScalars.first == "-" else { return text }
  return "'" + text.escaping("'", as: #"'\''"#) + "'"
}
