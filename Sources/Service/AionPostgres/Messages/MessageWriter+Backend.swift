package import AionSQL

extension MessageWriter {
  package mutating func write(_ message: BackendMessage) {
    switch message {
    case .authentication(let step): write(step)
    case .negotiateProtocolVersion(let options):
      self.message("v") {
        $0.integer(0x0003_0000 as UInt32)
        $0.integer(UInt32(options.count))
        for option in options { $0.string(option) }
      }
    case .parameterStatus(let name, let value):
      self.message("S") {
        $0.string(name)
        $0.string(value)
      }
    case .backendKey(let key):
      self.message("K") {
        $0.integer(key.process)
        $0.integer(key.secret)
      }
    case .readyForQuery(let status): self.message("Z") { $0.byte(status.rawValue.asciiValue ?? 0) }
    case .rowDescription(let columns, let formats): write(columns, formats)
    case .textRow(let values): write(BackendMessage.row(values.map { $0.map { Array($0.utf8) } }))
    case .rows(let part): raw(part.bytes)
    case .row(let values):
      self.message("D") {
        $0.integer(UInt16(values.count))
        for value in values {
          if let value { $0.value { $0.raw(value) } } else { $0.null() }
        }
      }
    case .commandComplete(let tag): self.message("C") { $0.string(tag) }
    case .error(let error): self.message("E") { $0.fields(of: error) }
    case .notice(let notice): self.message("N") { $0.fields(of: notice, severity: "WARNING") }
    case .parameterDescription(let types):
      self.message("t") {
        $0.integer(UInt16(types.count))
        for type in types { $0.integer(type) }
      }
    case .copyOut(let columns):
      self.message("H") {
        $0.byte(0)
        $0.integer(UInt16(columns))
        for _ in 0..<columns { $0.integer(0 as UInt16) }
      }
    case .emptyQueryResponse: self.message("I") { _ in }
    case .parseComplete: self.message("1") { _ in }
    case .bindComplete: self.message("2") { _ in }
    case .closeComplete: self.message("3") { _ in }
    case .noData: self.message("n") { _ in }
    case .portalSuspended: self.message("s") { _ in }
    case .copyData(let line): self.message("d") { $0.raw(line.utf8) }
    case .copyDone: self.message("c") { _ in }
    case .copyBoth:
      self.message("W") {
        $0.byte(0)
        $0.integer(0 as UInt16)
      }
    }
  }

  private mutating func write(_ step: BackendMessage.Authentication) {
    message("R") {
      switch step {
      case .okay: $0.integer(0 as UInt32)
      case .mechanisms(let names):
        $0.integer(10 as UInt32)
        for name in names { $0.string(name) }
        $0.byte(0)
      case .continuation(let text):
        $0.integer(11 as UInt32)
        $0.raw(text.utf8)
      case .final(let text):
        $0.integer(12 as UInt32)
        $0.raw(text.utf8)
      }
    }
  }

  private mutating func write(_ columns: [ResultColumn], _ formats: [ValueFormat]) {
    message("T") {
      $0.integer(UInt16(columns.count))
      for (place, column) in columns.enumerated() {
        $0.string(column.name)
        // The table OID and the column number are unknown.
        $0.integer(0 as UInt32)
        $0.integer(0 as UInt16)
        $0.integer(column.type.id)
        $0.integer(column.type.size)
        $0.integer(-1 as Int32)
        $0.integer(formats.format(at: place).rawValue)
      }
    }
  }

  private mutating func fields(of error: PostgresError, severity: String? = nil) {
    let severity = severity ?? (error.isFatal ? "FATAL" : "ERROR")
    let fields: [(Character, String?)] = [
      ("S", severity), ("V", severity), ("C", error.sqlState.description), ("M", error.message),
      ("D", error.detail), ("H", error.hint), ("P", error.position.map(String.init)),
    ]
    for case (let letter, let text?) in fields {
      byte(letter.asciiValue ?? 0)
      string(text)
    }
    byte(0)
  }
}
