import AionCatalog
import AionModel

extension ScalarFunction {
  /// Functions that describe tables, roles and databases.
  static let catalog: [String: ScalarFunction] = {
    var functions: [String: ScalarFunction] = [
      "format_type": ScalarFunction([.oid, .int4], .text, isStrict: false) { _, values in
        guard let id = values[0].integer else { return .null }
        let modifier = values[1].integer ?? -1
        if id == 0 { return SQLValue("-") }
        if id == 1_700 { return SQLValue("numeric\(precision(modifier))") }
        let title = SQLType[id: TypeID(truncatingIfNeeded: id)]?.title ?? "???"
        let hasLength = modifier >= 4 && (id == 1_042 || id == 1_043)
        return SQLValue(hasLength ? "\(title)(\(modifier - 4))" : title)
      },
      "pg_get_userbyid": ScalarFunction([.oid], .name) { context, values in
        let id = values[0].oid
        return SQLValue(context.roleNumbers[id] ?? "unknown (OID=\(id))")
      },
      "pg_encoding_to_char": ScalarFunction([.int4], .name) { _, values in
        SQLValue(Encoding.name(of: values[0].integer ?? -1))
      },
      "pg_table_is_visible": ScalarFunction([.oid], .bool) { context, values in
        Relation.numbered(values[0].oid & ~1).map {
          SQLValue(context.style.schemas.contains($0.schema))
        } ?? .null
      },
      "pg_get_indexdef": ScalarFunction([.oid, .int4, .bool], .text, optional: 2) { _, values in
        guard let relation = Relation.indexed(by: values[0]) else { return .null }
        let column = values.count > 1 ? Int(values[1].integer ?? 0) : 0
        let isPretty = values.count > 2 && values[2] == SQLValue(true)
        guard column > 0 else {
          return SQLValue(
            isPretty ? relation.keyDefinition(on: relation.name) : relation.keyDefinition)
        }
        return column <= relation.keyLength
          ? SQLValue(relation.columns[column - 1].name) : SQLValue("")
      },
      "pg_get_constraintdef": ScalarFunction([.oid, .bool], .text, optional: 1) { _, values in
        Relation.indexed(by: values[0]).map { SQLValue("PRIMARY KEY (\($0.keyColumns))") } ?? .null
      },
      "obj_description": ScalarFunction([.oid, .name], .text, optional: 1) { _, values in
        Relation.summary(values[0], .integer(0))
      },
      "col_description": ScalarFunction([.oid, .int4], .text) { _, values in
        Relation.summary(values[0], values[1])
      },
      "pg_size_pretty": ScalarFunction([.numeric], .text) { _, values throws(PostgresError) in
        guard case .integer(let bytes) = values[0] else { throw PostgresError.tooManyDigits }
        return SQLValue(size(bytes))
      },
    ]
    // These return null: such objects do not exist here, and sizes are not measured.
    for (name, parameters, optional) in [
      ("pg_get_expr", [.text, .oid, .bool], 1), ("pg_get_triggerdef", [.oid, .bool], 1),
      ("pg_get_statisticsobjdef_columns", [.oid], 0), ("pg_get_viewdef", [.oid, .bool], 1),
      ("pg_get_ruledef", [.oid, .bool], 1), ("pg_get_serial_sequence", [.text, .text], 0),
      ("shobj_description", [.oid, .name], 0), ("pg_get_function_result", [.oid], 0),
      ("pg_get_function_arguments", [.oid], 0), ("pg_get_partkeydef", [.oid], 0),
      ("pg_tablespace_location", [.oid], 0),
    ] as [(String, [SQLType?], Int)] {
      functions[name] = ScalarFunction(parameters, .text, optional: optional) { _, _ in .null }
    }
    for name in [
      "pg_relation_size", "pg_table_size", "pg_total_relation_size", "pg_indexes_size",
      "pg_tablespace_size",
    ] {
      functions[name] = ScalarFunction([.regclass], .int8) { _, _ in .null }
    }
    functions["pg_database_size"] = ScalarFunction([.name], .int8) { _, _ in .null }
    for name in ["pg_type_is_visible", "pg_function_is_visible", "pg_collation_is_visible"] {
      functions[name] = ScalarFunction([.oid], .bool) { _, _ in SQLValue(true) }
    }
    functions["pg_relation_is_publishable"] = ScalarFunction([.regclass], .bool) { _, values in
      SQLValue(Relation.numbered(values[0].oid)?.schema == .tables)
    }
    functions["pg_get_replica_identity_index"] = ScalarFunction([.regclass], .regclass) {
      _, values in
      let relation = Relation.numbered(values[0].oid)
      return relation.flatMap { $0.keyLength > 0 ? SQLValue($0.keyID) : nil } ?? .null
    }
    for name in ["has_table_privilege", "has_schema_privilege", "has_database_privilege"] {
      functions[name] = ScalarFunction([nil, .text], .bool) { _, values in
        let rights = (values[1].text ?? "").uppercased().split(separator: ",").map {
          String($0).trimmed
        }
        return SQLValue(rights.contains { ["SELECT", "USAGE", "CONNECT"].contains($0) })
      }
    }
    functions["pg_has_role"] = ScalarFunction([nil, nil, .text], .bool, optional: 1) {
      context, values in
      func name(_ value: SQLValue) -> String? {
        value.text ?? value.integer.flatMap { context.roleNumbers[TypeID(truncatingIfNeeded: $0)] }
      }
      // Roles have no members here.
      let user = context.session.user
      guard values.count > 2 else {
        return SQLValue(user.reading == .everything || name(values[0]) == user.name)
      }
      let isSuperuser = name(values[0]).flatMap { context.state.role(named: $0) }?.isSuperuser
      return SQLValue(isSuperuser == true || name(values[0]) == name(values[1]))
    }
    for type in [SQLType.regclass, .regtype, .regnamespace] {
      functions["to_\(type.name)"] = ScalarFunction([.text], type) { context, values in
        let name = values[0].text ?? ""
        guard let number = try? Registry.number(of: name, as: type) else { return .null }
        let relation = type == .regclass ? Relation.numbered(TypeID(number) & ~1) : nil
        let isHidden = relation.map { !context.style.schemas.contains($0.schema) } ?? false
        return isHidden && !name.contains(".") ? .null : .integer(number)
      }
    }
    return functions
  }()

  /// - Parameter modifier: The type modifier of a `numeric`; below 4 if it has no limits.
  private static func precision(_ modifier: Int64) -> String {
    guard modifier >= 4 else { return "" }
    let scale = ((modifier - 4) & 0x7FF ^ 0x400) - 0x400
    return "(\((modifier - 4) >> 16 & 0xFFFF),\(scale))"
  }

  private static func size(_ bytes: Int64) -> String {
    var (size, unit) = (bytes, "bytes")
    for larger in ["kB", "MB", "GB", "TB", "PB"] where size.magnitude >= 10_240 {
      (size, unit) = (size / 1_024 + size % 1_024 / 512, larger)
    }
    return "\(size) \(unit)"
  }
}

extension Relation {
  /// The relation whose primary key index has this OID.
  fileprivate static func indexed(by number: SQLValue) -> Relation? {
    guard let id = number.integer, id % 2 == 1 else { return nil }
    let relation = numbered(TypeID(truncatingIfNeeded: id - 1))
    return relation.flatMap { $0.keyLength > 0 ? $0 : nil }
  }

  fileprivate static func summary(_ number: SQLValue, _ column: SQLValue) -> SQLValue {
    let relation = numbered(number.oid)
    return SQLValue(relation?.summaries.first { $0.column == Int(column.integer ?? -1) }?.text)
  }
}
