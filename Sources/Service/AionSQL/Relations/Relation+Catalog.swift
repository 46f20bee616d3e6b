import AionCatalog
import AionModel

// The parts of PostgreSQL's system catalogs that clients query (its manual, chapter 53).

extension Relation {
  static let catalog: [Relation] =
    classes + filled + settings + publications + replication
    + empty.map { Relation(.catalog, $0, $1) }

  private static let filled: [Relation] = [
    Relation(
      .catalog, "pg_database",
      """
      oid oid, datname name, datdba oid, encoding int4, datlocprovider char, datistemplate bool, \
      datallowconn bool, datconnlimit int4, datfrozenxid xid, datminmxid xid, dattablespace oid, \
      datcollate text, datctype text, daticulocale text, datcollversion text, datacl _text
      """
    ) { context in databases(context) },
    Relation(
      .catalog, "pg_roles",
      """
      rolname name, rolsuper bool, rolinherit bool, rolcreaterole bool, rolcreatedb bool, \
      rolcanlogin bool, rolreplication bool, rolconnlimit int4, rolpassword text, \
      rolvaliduntil timestamptz, rolbypassrls bool, rolconfig _text, oid oid
      """
    ) { context in
      context.state.roles().map { role in
        [
          SQLValue(role.name), SQLValue(role.isSuperuser), SQLValue(role.inheritsPrivileges),
          SQLValue(role.canCreateRole), SQLValue(role.canCreateDatabase), SQLValue(role.canLogin),
          SQLValue(false), limit(role.connectionLimit), SQLValue("********"),
          SQLValue(role.validUntil), SQLValue(false), .null,
          SQLValue(context.roleNumbers[role.name]),
        ]
      }
    },
    Relation(
      .catalog, "pg_user",
      """
      usename name, usesysid oid, usecreatedb bool, usesuper bool, userepl bool, \
      usebypassrls bool, passwd text, valuntil timestamptz, useconfig _text
      """
    ) { context in
      context.state.roles().filter(\.canLogin).map { role in
        [
          SQLValue(role.name), SQLValue(context.roleNumbers[role.name]),
          SQLValue(role.canCreateDatabase), SQLValue(role.isSuperuser), SQLValue(false),
          SQLValue(false), SQLValue("********"), SQLValue(role.validUntil), .null,
        ]
      }
    },
    Relation(.catalog, "pg_namespace", "oid oid, nspname name, nspowner oid, nspacl _text") { _ in
      Schema.allCases.map {
        [SQLValue($0.id), SQLValue($0.rawValue), SQLValue(RoleNumbers.system.id), .null]
      }
    },
    Relation(.catalog, "pg_am", "oid oid, amname name, amhandler oid, amtype char") { _ in
      [
        [.integer(2), SQLValue("heap"), .integer(3), SQLValue("t")],
        [.integer(403), SQLValue("btree"), .integer(330), SQLValue("i")],
      ]
    },
    Relation(
      .catalog, "pg_tablespace",
      "oid oid, spcname name, spcowner oid, spcacl _text, spcoptions _text"
    ) { _ in
      [(TablespaceID.pgDefault, "pg_default"), (.pgGlobal, "pg_global")].map {
        [SQLValue($0.rawValue), SQLValue($1), SQLValue(RoleNumbers.system.id), .null, .null]
      }
    },
    Relation(
      .catalog, "pg_collation",
      """
      oid oid, collname name, collnamespace oid, collowner oid, collprovider char, \
      collisdeterministic bool, collencoding int4, collcollate text, collctype text, \
      colliculocale text, collversion text
      """
    ) { _ in
      [
        [
          .integer(100), SQLValue("default"), SQLValue(Schema.catalog.id),
          SQLValue(RoleNumbers.system.id), SQLValue("d"), SQLValue(true), .integer(-1), .null,
          .null,
          .null, .null,
        ]
      ]
    },
  ]

  private static func limit(_ limit: UInt32?) -> SQLValue {
    // The column is an int4, and the catalog allows more.
    limit.map { SQLValue(min($0, UInt32(Int32.max))) } ?? .integer(-1)
  }

  /// The databases of the cluster, and the database that the session is connected to.
  private static func databases(_ context: ReadContext) -> [[SQLValue]] {
    var databases = context.state.databases()
    if context.state.database(named: Relation.database) == nil {
      databases.append(
        DatabaseDescriptor(
          id: DatabaseID(.max), name: Relation.database, owner: RoleNumbers.system.name,
          tablespace: .pgDefault))
    }
    return databases.map { database in
      [
        SQLValue(database.id.rawValue), SQLValue(database.name),
        SQLValue(context.roleNumbers[database.owner]),
        SQLValue(Encoding.number(of: database.encoding)),
        SQLValue("c"), SQLValue(database.isTemplate), SQLValue(database.allowsConnections),
        limit(database.connectionLimit), .integer(0), .integer(0),
        SQLValue((database.tablespace ?? .pgDefault).rawValue), SQLValue(database.collate),
        SQLValue(database.ctype), .null, .null, .null,
      ]
    }
  }

  private static let settings: [Relation] = [
    Relation(
      .catalog, "pg_settings",
      """
      name text, setting text, unit text, category text, short_desc text, extra_desc text, \
      context text, vartype text, source text, min_val text, max_val text, enumvals _text, \
      boot_val text, reset_val text, sourcefile text, sourceline int4, pending_restart bool
      """
    ) { context in
      SessionSetting.table.map { setting in
        let value = SQLValue(context.session.settings.value(of: setting))
        var row = [SQLValue](repeating: .null, count: 17)
        (row[0], row[1], row[3]) = (SQLValue(setting.name), value, SQLValue("Session"))
        (row[4], row[6], row[7]) = (SQLValue(setting.summary), SQLValue("user"), SQLValue("string"))
        (row[8], row[12], row[13]) = (
          SQLValue("session"), SQLValue(setting.standard),
          SQLValue(context.session.settings.resetValue(of: setting))
        )
        row[16] = SQLValue(false)
        return row
      }
    }
  ]

  /// Catalogs that are always empty here.
  private static let empty: [(String, String)] = [
    ("pg_attrdef", "oid oid, adrelid oid, adnum int2, adbin text"),
    (
      "pg_auth_members",
      "oid oid, roleid oid, member oid, grantor oid, admin_option bool"
    ),
    (
      "pg_depend",
      """
      classid oid, objid oid, objsubid int4, refclassid oid, refobjid oid, refobjsubid int4, \
      deptype char
      """
    ),
    ("pg_enum", "oid oid, enumtypid oid, enumsortorder float4, enumlabel name"),
    (
      "pg_extension",
      "oid oid, extname name, extowner oid, extnamespace oid, extrelocatable bool, extversion text"
    ),
    ("pg_foreign_server", "oid oid, srvname name, srvowner oid, srvfdw oid, srvoptions _text"),
    ("pg_foreign_table", "ftrelid oid, ftserver oid, ftoptions _text"),
    ("pg_inherits", "inhrelid oid, inhparent oid, inhseqno int4, inhdetachpending bool"),
    ("pg_matviews", "schemaname name, matviewname name, matviewowner name, definition text"),
    ("pg_opclass", "oid oid, opcmethod oid, opcname name, opcnamespace oid, opcdefault bool"),
    (
      "pg_partitioned_table",
      "partrelid oid, partstrat char, partnatts int2, partdefid oid, partattrs int2vector"
    ),
    (
      "pg_policy",
      """
      oid oid, polname name, polrelid oid, polcmd char, polpermissive bool, polroles _oid, \
      polqual text, polwithcheck text
      """
    ),
    (
      "pg_proc",
      """
      oid oid, proname name, pronamespace oid, proowner oid, prolang oid, prokind char, \
      proretset bool, provolatile char, pronargs int2, prorettype oid, proargtypes oidvector, \
      proargnames _text, prosrc text, proacl _text
      """
    ),
    ("pg_publication_namespace", "oid oid, pnpubid oid, pnnspid oid"),
    (
      "pg_range",
      "rngtypid oid, rngsubtype oid, rngmultitypid oid, rngcollation oid, rngsubopc oid"
    ),
    ("pg_rewrite", "oid oid, rulename name, ev_class oid, ev_type char, ev_enabled char"),
    (
      "pg_sequence",
      """
      seqrelid oid, seqtypid oid, seqstart int8, seqincrement int8, seqmax int8, seqmin int8, \
      seqcache int8, seqcycle bool
      """
    ),
    ("pg_shdescription", "objoid oid, classoid oid, description text"),
    (
      "pg_statistic_ext",
      """
      oid oid, stxrelid oid, stxname name, stxnamespace oid, stxowner oid, stxstattarget int4, \
      stxkeys int2vector, stxkind _char, stxexprs text
      """
    ),
    ("pg_subscription_rel", "srsubid oid, srrelid oid, srsubstate char, srsublsn text"),
    (
      "pg_trigger",
      """
      oid oid, tgrelid oid, tgparentid oid, tgname name, tgfoid oid, tgtype int2, tgenabled char, \
      tgisinternal bool, tgconstrrelid oid, tgconstrindid oid, tgconstraint oid, \
      tgdeferrable bool, tginitdeferred bool
      """
    ),
    ("pg_views", "schemaname name, viewname name, viewowner name, definition text"),
  ]
}

/// PostgreSQL's character encodings and their numbers.
enum Encoding {
  /// The index is the number.
  private static let names = """
    SQL_ASCII EUC_JP EUC_CN EUC_KR EUC_TW EUC_JIS_2004 UTF8 MULE_INTERNAL LATIN1 LATIN2 LATIN3 \
    LATIN4 LATIN5 LATIN6 LATIN7 LATIN8 LATIN9 LATIN10 WIN1256 WIN1258 WIN866 WIN874 KOI8R WIN1251 \
    WIN1252 ISO_8859_5 ISO_8859_6 ISO_8859_7 ISO_8859_8 WIN1250 WIN1253 WIN1254 WIN1255 WIN1257 \
    KOI8U
    """.split(separator: " ").map(String.init)

  /// - Returns: -1 for an unknown name. Case and punctuation are ignored.
  static func number(of name: String) -> Int {
    let plain = { (name: String) in name.uppercased().filter { $0.isLetter || $0.isNumber } }
    let asked = plain(name).replacing("WINDOWS", with: "WIN")
    return names.firstIndex { plain($0) == aliases[asked] ?? asked } ?? -1
  }

  private static let aliases = [
    "UNICODE": "UTF8", "KOI8": "KOI8R", "WIN": "WIN1251", "ALT": "WIN866", "ISO88591": "LATIN1",
    "ISO88592": "LATIN2", "ISO88593": "LATIN3", "ISO88594": "LATIN4", "ISO88599": "LATIN5",
    "ISO885910": "LATIN6", "ISO885913": "LATIN7", "ISO885914": "LATIN8", "ISO885915": "LATIN9",
    "ISO885916": "LATIN10",
  ]

  static func name(of number: Int64) -> String {
    names.indices.contains(Int(number)) ? names[Int(number)] : ""
  }
}
