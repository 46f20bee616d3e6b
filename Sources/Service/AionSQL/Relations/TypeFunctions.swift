/// The functions that `pg_type` refers to, with PostgreSQL's OIDs. They cannot be called; drivers
/// use them to identify types.
enum TypeFunctions {
  /// OIDs by name prefix, in the order of `endings`.
  private static let families: [String: [TypeID]] = [
    "bool": [1242, 1243, 2436, 2437], "int2": [38, 39, 2404, 2405], "int4": [42, 43, 2406, 2407],
    "int8": [460, 461, 2408, 2409], "oid": [1798, 1799, 2418, 2419], "xid": [50, 51, 2440, 2441],
    "float4": [200, 201, 2424, 2425], "float8": [214, 215, 2426, 2427],
    "numeric_": [1701, 1702, 2460, 2461, 2917, 2918], "text": [46, 47, 2414, 2415],
    "name": [34, 35, 2422, 2423], "varchar": [1046, 1047, 2432, 2433, 2915, 2916],
    "bpchar": [1044, 1045, 2430, 2431, 2913, 2914], "char": [1245, 33, 2434, 2435],
    "json_": [321, 322, 323, 324], "timestamptz_": [1150, 1151, 2476, 2477, 2907, 2908],
    "timestamp_": [1312, 1313, 2474, 2475, 2905, 2906], "date_": [1084, 1085, 2468, 2469],
    "interval_": [1160, 1161, 2478, 2479, 2903, 2904], "void_": [2298, 2299, 3120, 3121],
    "unknown": [109, 110, 2416, 2417], "regclass": [2218, 2219, 2452, 2453],
    "regtype": [2220, 2221, 2454, 2455], "regnamespace": [4084, 4085, 4087, 4088],
    "regproc": [44, 45, 2444, 2445], "regprocedure": [2212, 2213, 2446, 2447],
    "int2vector": [40, 41, 2410, 2411], "oidvector": [54, 55, 2420, 2421],
    "array_": [750, 751, 2400, 2401],
  ]
  private static let endings = ["in", "out", "recv", "send", "typmodin", "typmodout"]
  private static let (analyze, subscripting, rawSubscripting): (TypeID, TypeID, TypeID) = (
    3816, 6179, 6180
  )

  private static let names: [TypeID: String] = {
    var names = [
      analyze: "array_typanalyze", subscripting: "array_subscript_handler",
      rawSubscripting: "raw_array_subscript_handler",
    ]
    for (start, numbers) in families {
      for (ending, number) in zip(endings, numbers) {
        names[number] = (ending.hasPrefix("typ") ? start.filter { $0 != "_" } : start) + ending
      }
    }
    return names
  }()

  /// The only `regprocedure`. Active Record 6 identifies array types by it.
  private static let signatures: [TypeID: String] = [750: "array_in(cstring,oid,integer)"]

  /// `typinput`, `typoutput`, `typreceive`, `typsend`, `typmodin`, `typmodout`, `typanalyze` and
  /// `typsubscript`, with 0 for none.
  static func numbers(of type: SQLType) -> [TypeID] {
    let isArray = type.kind == .array && !type.isVector
    let family = { (name: String) in families[name] ?? families["\(name)_"] ?? [] }
    let own = family(isArray ? "array" : type.name).prefix(4)
    let modifiers = (family((type.element ?? type).name).dropFirst(4) + [0, 0]).prefix(2)
    let handler = type.kind == .array ? subscripting : type == .name ? rawSubscripting : 0
    return Array(own) + modifiers + [isArray ? analyze : 0, handler]
  }

  /// - Parameter type: `regproc` or `regprocedure`.
  static func name(of number: TypeID, as type: SQLType) -> String? {
    (type == .regproc ? names : signatures)[number]
  }

  static func number(of name: String, as type: SQLType) throws(PostgresError) -> TypeID {
    let plain = name.filter { $0 != " " }
    guard let found = (type == .regproc ? names : signatures).first(where: { $0.value == plain })
    else {
      throw PostgresError(
        .undefinedFunction, "function \"\(name)\" is no \(type.name) here",
        hint: "Only the functions that pg_type names have numbers.")
    }
    return found.key
  }
}
