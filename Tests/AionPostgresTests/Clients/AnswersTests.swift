import AionPostgres
import AionRPC
import AionSQL
import Foundation
import TestSupport
import Testing

/// What PostgreSQL 15 answers to statements of real clients (fixtures/postgres-clients).
@Suite("Clients get the answers of PostgreSQL")
struct AnswersTests {
  struct Exchange: Sendable, CustomTestStringConvertible {
    var client: String
    var statement: String
    var columns: [String] = []
    var rows: [String] = []

    var testDescription: String { "\(client): \(statement.prefix(100))" }
  }

  static let exchanges: [Exchange] = {
    let file = Checkout.file("fixtures/postgres-clients/answers.txt")
    guard let text = try? String(contentsOf: file, encoding: .utf8) else { return [] }
    var exchanges: [Exchange] = []
    var client = ""
    for line in text.split(separator: "\n") {
      let rest = String(line.dropFirst(2))
      switch line.first {
      case "#": client = rest
      case ">": exchanges.append(Exchange(client: client, statement: rest))
      case ":": exchanges[exchanges.count - 1].columns = rest.components(separatedBy: "\t")
      default: exchanges[exchanges.count - 1].rows.append(rest)
      }
    }
    return exchanges
  }()

  /// Marks of statements that query the server rather than the tables. This server has other rows.
  private static let ownRows = [
    "pg_database", "FROM pg_catalog.pg_roles r", "n.nspacl", "(work_mem)", "'jit'", "version()",
    "current_user", "pg_table_size", "pg_relation_size", "NOT pg_catalog.pg_opclass.opcdefault",
  ]

  private let reader: Reader
  /// Names in braces stand for numbers of tables, which differ from server to server.
  private let numbers: [(name: String, number: String)]

  init() throws {
    let reader = Reader(source: try .sample(), user: SessionUser("root", as: .admin))
    self.reader = reader
    numbers = try ["shards_pkey", "shards", "replicas", "nodes", "databases"].map {
      ("{\($0)}", try reader.rows("SELECT '\($0)'::regclass::oid")[0])
    }
  }

  private func numbered(_ text: String) -> String {
    numbers.reduce(text) { $0.replacing($1.name, with: $1.number) }
  }

  /// `name=type` as the transcript has it, where types have their short names.
  private static func column(_ text: String) -> String {
    let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
    let type = SQLType.all.first { $0.title == parts[1] }
    return "\(parts[0]) \(type?.name ?? parts[1])"
  }

  /// The tables that the transcript does not know.
  private static let laterTables = [
    "named_tables", "ranges", "policies", "policy_attachments", "node_attributes", "metadata",
    "sealed_shards",
  ]

  private static func isOfLaterTable(_ row: String) -> Bool {
    let cells = row.dropFirst("row ".count).split(separator: "|")
    return laterTables.contains { cells.contains($0[...]) }
  }

  @Test("There is something to compare with")
  func fixture() { #expect(Self.exchanges.count > 90) }

  @Test("The same columns, types and rows", arguments: exchanges)
  func answer(exchange: Exchange) throws {
    let lines = try reader.run(numbered(exchange.statement))
    #expect(lines.filter { $0.hasPrefix("error") } == [])
    #expect(lines.first == "columns " + exchange.columns.map(Self.column).joined(separator: ", "))
    guard !Self.ownRows.contains(where: { exchange.statement.contains($0) }) else { return }
    var expected = exchange.rows.map { row in
      "row "
        + numbered(row).components(separatedBy: "\t").map { $0 == "\\N" ? "null" : $0 }
        .joined(separator: "|")
    }
    var rows = lines.filter { $0.hasPrefix("row ") && !Self.isOfLaterTable($0) }
    if !exchange.statement.contains("ORDER BY") {
      expected.sort()
      rows.sort()
    }
    #expect(rows == expected)
  }
}
