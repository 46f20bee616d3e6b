import AionPostgres
import AionRPC
import Testing

/// Cases in which SQLite, or arithmetic on doubles, would give another result.
@Suite("Values are those of PostgreSQL")
struct ValueTests {
  private let reader: Reader

  init() throws { reader = Reader(source: try MemorySource()) }

  private func check(_ answer: Answer) throws {
    let rows = try reader.rows("SELECT \(answer.expression)")
    #expect(rows.joined(separator: "; ") == answer.result)
  }

  private static let numbers = Answer.list(
    #"""
    0.1 + 0.2, 0.1 + 0.2 = 0.3, 1.1 * 1.1, 1.00000001 - 1 => 0.3|t|1.21|0.00000001
    0.3 / 0.1, floor(0.3 / 0.1), 0.3 / 0.1 = 3, -0.7 / 0.1 => 3|3|t|-7
    1 / 3.0, -2 / 3.0, 1 / 0.0003 => 0.333333333333333|-0.666666666666666|3333.33333333333
    123456789012345678 / 1.0, 0 / 0.1 => 123456789012345678|0
    1 / 0.0 => error 22012 division by zero
    7.5 % 2, -7.5 % 2, 10 - 0.1 => 1.5|-1.5|9.9
    round(1.005, 2), round(2.675, 2), round(-2.5) => 1.01|2.68|-3
    round(1250, -2), trunc(2.567, 2) => 1300|2.56
    round(2.5::float8), round(3.5::float8), 2.5::int => 2|4|3
    2.5::float8::int, -2.5::int => 2|-3
    round(x), x::int FROM (VALUES (0.5::float8), (1.5), (2.5)) v(x) ORDER BY x => 0|0; 2|2; 2|2
    sum(x) / 2, sum(x::int8) / 2 = 1.5, sum(x::int8) % 2 FROM (VALUES (1), (2)) v(x) => 1|t|1
    sum(x), avg(x) = 0.15, max(x) FROM (VALUES (0.1), (0.2)) v(x) => 0.3|t|0.2
    sum(0.1), avg(0.1), sum(0.1) = 10 FROM generate_series(1, 100) => 10|0.1|t
    sum(DISTINCT x), avg(x) FROM (VALUES (0.1), (0.1), (NULL)) v(x) => 0.1|0.1
    sum(x) FILTER (WHERE x > 9), avg(x) FROM (VALUES (0.1)) v(x) => null|0.1
    sum(x) OVER (ORDER BY y) FROM (VALUES (0.1, 1), (0.2, 2), (0.3, 3)) v(x, y) => 0.1; 0.3; 0.6
    avg(x) OVER (PARTITION BY y) FROM (VALUES (0.1, 1), (0.2, 1), (5, 2)) v(x, y) => 0.15; 0.15; 5
    sum(x) FILTER (WHERE x > 0.1) OVER (ORDER BY x) FROM (VALUES (0.1), (0.2)) v(x) => null; 0.2
    avg(x) FILTER (WHERE x < 5) OVER () FROM (VALUES (0.1), (0.3), (5.5)) v(x) => 0.2; 0.2; 0.2
    avg(x), sum(x) FROM (VALUES (1), (2), (2)) v(x) => 1.66666666666666|5
    x/2 FROM (VALUES (1)) v(x) FULL JOIN (VALUES (5::float8)) w(x) USING (x) ORDER BY 1 => 0.5; 2.5
    round(1 / 3.0 * (1 / 7.0), 6) => 0.047619
    round(avg(x) * 1.5, 2) FROM (VALUES (1), (2), (2)) v(x) => 2.5
    round(sum(x / 3.0), 2) FROM generate_series(1, 99999) x => 1666650000
    round(avg(x / 7.0), 2) FROM generate_series(1, 99999) x => 7142.86
    sum(x) FROM (VALUES (1e17), (0.1)) v(x) => error 0A000 numeric has 15 digits here
    floor(extract(epoch FROM timestamp '2025-12-31 23:59:59.999999') / 300) => 5890751
    power(5, 1) / 2, round(power(5, 1) / 2), sqrt(6.25) => 2.5|2|2.5
    2.0 ^ 3, 2 ^ 0.5 > 1.41, '2' ^ '3' => 8|t|8
    1.5::float4 ^ 1.5::float4, 1::int2 | 4294967296 => 1.8371173070873836|4294967297
    0.1::float4, 0.1::float4::float8, 16777217::float4 => 0.1|0.10000000149011612|1.6777216e+07
    0.1::float4::numeric, 16777217::float4::numeric, 1e-7::float4::numeric => 0.1|16777200|0.0000001
    0.1::float4 = 0.1, 1.1::float4 + 1.1::float4 => f|2.2
    0.1::float8 + 0.2::float8, 1e20::float8 => 0.30000000000000004|1e+20
    1.5::float8::numeric, '1.5'::numeric + 1 => 1.5|2.5
    12.5::numeric(5, 1), -0.5 => 12.5|-0.5
    array_agg(x) FROM (VALUES (1.5), (2)) v(x) => {1.5,2}
    count(*) FILTER (WHERE x > 1) OVER () FROM (VALUES (1), (2)) v(x) => 1; 1
    1e308::float8 * 10 => error 22003 value out of range: overflow
    '1e400'::float8 => error 22003 value "1e400" is out of range for type double precision
    0 ^ (-1) => error 2201F zero raised to a negative power is undefined
    12345::numeric(3) => error 22003 numeric field overflow
    70000::int2::int8 > 0 => error 22003 value "70000" is out of range for type smallint
    left('abc', 1.5) => error 42883 function left(text, numeric) does not exist here
    mod(7.5, 2), mod(7, 2), abs(-2.5), sign(-2.5) => 1.5|1|2.5|-1
    ceil(2.1), floor(-2.1) => 3|-3
    extract(epoch FROM timestamptz '2026-01-04 00:00:01.123456') => 1767484801.123456
    extract(epoch FROM timestamp '2026-01-04 00:00:01.1') - 1767484800 => 1.1
    9093.159267, 9093.159267::float8, '9093.159267'::numeric => 9093.159267|9093.159267|9093.159267
    x FROM unnest(ARRAY[9093.159267, 2]) x => 9093.159267; 2
    9093.159267 = ANY(ARRAY[9093.159267]), 9093.159267 >= ALL('{9093.159267}'::float8[]) => t|t
    1e20, 0.00001, 0.00001::text => 100000000000000000000|0.00001|0.00001
    """#)

  @Test("Numbers", arguments: numbers)
  func number(answer: Answer) throws { try check(answer) }

  private static let windows = Answer.list(
    #"""
    lag(g, -2) OVER (ORDER BY g) FROM generate_series(1, 3) g => 3; null; null
    lead(g, -1, 0) OVER (ORDER BY g) FROM generate_series(1, 3) g => 0; 1; 2
    lag(g, NULL, 7) OVER (), lead(g, NULL, 7) OVER () FROM (VALUES (1)) v(g) => null|null
    lag(g, d, 9) OVER (ORDER BY g) FROM (VALUES (1, -1), (2, NULL), (3, 2)) v(g, d) => 2; null; 1
    lag(g, '1', 0.5) OVER (ORDER BY g) FROM generate_series(1, 2) g => 0.5; 1
    lag(1, 1.5) OVER () => error 42883 function lag(integer, numeric) does not exist here
    nth_value(1, NULL) OVER (), ntile(NULL) OVER () => null|null
    nth_value(g, 2) OVER (), ntile('2') OVER (ORDER BY g) FROM generate_series(1, 2) g => 2|1; 2|2
    nth_value(1, 0) OVER () => error 22016 argument of nth_value must be greater than zero
    ntile(-1) OVER () => error 22014 argument of ntile must be greater than zero
    """#)

  @Test("Windows that count rows", arguments: windows)
  func window(answer: Answer) throws { try check(answer) }

  private static let scales = Answer.list(
    #"""
    round(100.0 * 1 / 4, 1) || '%', length(1.50::text), concat(-2.0, 1.5e-2) => 25.0%|4|-2.00.015
    (1.5 * 2.00)::text, (1.50 + 1)::text, (7.0 % 2)::text, 1e2::text => 3.000|2.50|1.0|100
    2::numeric(5, 2)::text, '1.10'::numeric::varchar, round(1250, -2)::text => 2.00|1.10|1300
    abs(-1.0)::text, floor(1.5)::text, coalesce(NULL, 1.0, 2.5)::text => 1.0|1|1.0
    sum(x::int8)::text, max(x * 0.50)::text FROM (VALUES (1), (2)) v(x) => 3|1.00
    extract(year FROM date '2026-01-04') || '', NULL::numeric::text => 2026|null
    extract(epoch FROM interval '1 s')::text => 1.000000
    ARRAY[1.0, NULL]::text, ARRAY[0.50]::text[], ARRAY[1]::numeric[]::text => {1.0,NULL}|{0.50}|{1}
    json_build_object('a', 1.50) => {"a" : 1.50}
    """#)

  @Test("A numeric as text keeps the zeros at its end", arguments: scales)
  func scale(answer: Answer) throws { try check(answer) }

  private static let doubles = Answer.list(
    #"""
    9007199254740993 = 9007199254740992::float8, 9007199254740992::float8 < 9007199254740993 => t|f
    9007199254740993 IN (9007199254740993, 1::float8) => t
    9007199254740992::float8 IN (SELECT 9007199254740993) => t
    9007199254740992::float8 = ANY (ARRAY[9007199254740993]) => t
    nullif(9007199254740993, 9007199254740992::float8), nullif(1, 2.0) / 2 = 0.5 => null|t
    """#)

  @Test("A number is compared with a double as a double", arguments: doubles)
  func double(answer: Answer) throws { try check(answer) }

  @Test("Columns have the names and types that PostgreSQL gives them")
  func columns() throws {
    #expect(
      try reader.run("SELECT position('b' in 'abc'), nullif(1, 1.0), nullif(1, 1::float8)").first
        == "columns position int4, nullif numeric, nullif float8")
  }

  private static let times = Answer.list(
    #"""
    timestamp 'infinity' - timestamp '2026-01-01' => error 22008 cannot subtract infinite timestamps
    date '2026-01-01' - date 'infinity' => error 22008 cannot subtract infinite dates
    interval '25:00:00', interval '1 day 25 hours' => 25:00:00|1 day 25:00:00
    interval '-25 hours', interval '1 day -2 hours' => -25:00:00|1 day -02:00:00
    interval '1 year 2 months', interval '1.5 months' => 1 year 2 mons|1 mon 15 days
    interval '-1 mon 2 days', interval '1' day => -1 mons +2 days|1 day
    interval '2:30.5', interval '2:30', interval '-1:2:30.5' => 00:02:30.5|02:30:00|-01:02:30.5
    interval '1.5:30' => error 22007 invalid input syntax for type interval: "1.5:30"
    interval '1:2.5:30' => error 22007 invalid input syntax for type interval: "1:2.5:30"
    interval '24:00:00' = interval '1 day' => t
    interval '1 month' > interval '29 days' => t
    - interval '25:00' => -25:00:00
    timestamp '2026-01-31' + interval '1 month' => 2026-02-28 00:00:00
    timestamp '2024-03-31' - interval '1 month 1 day' => 2024-02-28 00:00:00
    date '2024-02-29' + interval '1 year' => 2025-02-28 00:00:00
    timestamptz '2026-01-01' - interval '25 hours 1 mon' => 2025-11-29 23:00:00+00
    interval '1 day' * 1.5, interval '3 days' / 2 => 1 day 12:00:00|1 day 12:00:00
    interval '1 day' * '2', '2' * interval '1 day' => 2 days|2 days
    interval '25 hours' * 2, interval '1 mon' / 2 => 50:00:00|15 days
    interval '1 day' + interval '25 hours' => 1 day 25:00:00
    interval '1 day' - interval '1 hour' => 1 day -01:00:00
    timestamp '2026-01-02 01:00' - timestamp '2026-01-01' => 1 day 01:00:00
    1 + date '2026-01-31' => 2026-02-01
    sum(x), avg(x) FROM (VALUES ('12 hours'::interval), ('13:00')) v(x) => 25:00:00|12:30:00
    avg(x) FROM (VALUES ('1 day 20:00'::interval), ('2 days 20:00')) v(x) => 1 day 32:00:00
    count(DISTINCT x) FROM (VALUES (interval '24 hours'), ('1 day')) v(x) => 1
    extract(day FROM interval '49 hours') => 0
    extract(hour FROM interval '49 hours') => 49
    extract(epoch FROM interval '1 mon 1 day') => 2678400
    extract(month FROM interval '14 months') => 2
    extract(isodow FROM date '2026-01-04'), extract(doy FROM date '2026-02-01') => 7|32
    extract(week FROM date '2021-01-03'), extract(week FROM date '2024-12-30') => 53|1
    to_char(timestamp '2026-01-02 03:04:05.678901', 'HH24:MI:SS.US') => 03:04:05.678901
    to_char(date '2026-01-02', 'yyyyMMDD"T"'), to_char(date 'infinity', 'DD') => 20260102T|null
    extract(hour FROM date '2026-01-04') => error 0A000 unit "hour" not supported for type date
    timestamp '2026-01-02 03:04:05.1234567' => 2026-01-02 03:04:05.123457
    timestamp '2026-01-02 03:04:05.9999999' => 2026-01-02 03:04:06
    to_timestamp(1.5), to_timestamp('Infinity') => 1970-01-01 00:00:01.5+00|infinity
    to_timestamp(-1) => 1969-12-31 23:59:59+00
    '25 hours'::text::interval => 25:00:00
    interval '1 day'::text || 'x' => 1 dayx
    interval '1 xyz' => error 22007 invalid input syntax for type interval: "1 xyz"
    interval '1 day 1 day' => error 22007 invalid input syntax for type interval: "1 day 1 day"
    x FROM (VALUES ('25 hours'::interval), ('1 day')) v(x) ORDER BY x => 1 day; 25:00:00
    """#)

  @Test("Times and intervals", arguments: times)
  func time(answer: Answer) throws { try check(answer) }

  private static let others = Answer.list(
    #"""
    array_agg(x ORDER BY x DESC NULLS LAST) FROM (VALUES (1), (NULL), (2)) v(x) => {2,1,NULL}
    array_agg(x ORDER BY x NULLS FIRST) FROM (VALUES (1), (NULL), (2)) v(x) => {NULL,1,2}
    array_agg(DISTINCT x) FROM (VALUES (2), (NULL), (1), (2)) v(x) => {1,2,NULL}
    array_agg(DISTINCT x ORDER BY x DESC) FROM (VALUES (2), (1), (2)) v(x) => {2,1}
    ARRAY[extract(epoch FROM timestamptz '2026-01-04 00:00:01.123456+00')] => {1767484801.123456}
    ARRAY[0.5] || extract(epoch FROM timestamp '2026-01-04 00:00:01.25') => {0.5,1767484801.25}
    ARRAY[0.5] || 1767484801.123456, ARRAY[1] || 1.5 => {0.5,1767484801.123456}|{1,1.5}
    ARRAY(SELECT x FROM (VALUES (1767484801.123456), (1)) v(x) ORDER BY x) => {1,1767484801.123456}
    ARRAY(SELECT 1 WHERE false), ARRAY(SELECT NULL::int) => {}|{NULL}
    count(*) > 0 FROM pg_class WHERE reltuples = -1 => t
    generate_subscripts(ARRAY[5, 6], 1) => 1; 2
    string_to_array('abc', NULL), string_to_array('a,b', ',') => {a,b,c}|{a,b}
    substring('abc' FOR 2), substring('abcd' FOR 2 FROM 2), substring('abcd', 2, 2) => ab|bc|bc
    substr('abc', '2'), substr('abc', '2', '1'), substring('abc', '2', 1) => bc|b|b
    array_lower(ARRAY[1], 2), array_to_string(ARRAY[1.5, 2.0], ',') => null|1.5,2.0
    quote_ident('values'), quote_ident('a$1'), quote_ident('shard') => "values"|"a$1"|shard
    'abc'::"char", 'abc'::varchar(2) => a|ab
    lpad('7', 3, '0'), rpad('ab', 5, 'xy'), lpad('abc', 2), rpad('a', 3, '') => 007|abxyx|ab|a
    repeat('ab', 2), repeat('a', -1), initcap('two wORDS_3a') => abab||Two Words_3a
    1 = ANY(x), NOT 1 = ANY(x), 1 = ANY('{}') FROM (VALUES (NULL::int[])) v(x) => null|null|f
    string_agg(x, y) FROM (VALUES ('b', '1'), ('a', '2')) v(x, y) => b2a
    string_agg(x, y ORDER BY x) FROM (VALUES ('b', '1'), ('a', '2')) v(x, y) => a1b
    ARRAY[1] || NULL::int, ARRAY['a'] || '[1]'::text, 0 || ARRAY[1] => {1,NULL}|{a,[1]}|{0,1}
    json_build_object('a', ARRAY[1, 2], 'b', true) => {"a" : [1,2], "b" : true}
    json_build_object('c', NULL) => {"c" : null}
    json_build_object('d', 1.5, 'e', 'x"', 'f', ARRAY['x']) => {"d" : 1.5, "e" : "x\"", "f" : ["x"]}
    json_build_object('a', json_build_object('b', 1)) => {"a" : {"b" : 1}}
    """#)

  @Test("Texts, arrays and JSON", arguments: others)
  func other(answer: Answer) throws { try check(answer) }

  @Test(
    "What cannot be right is refused",
    arguments: [
      ("'NaN'::float8", "NaN is not offered here"), ("1.23456789012345678", digits),
      ("0.1 + 123456789012345678", digits),
      ("12345678901.345 - 0.00000012345", digits), ("1.23456789012 * 1.23456789012", digits),
      ("1e20 / 3", digits), ("1234567890123456789 / 7.0", digits),
      ("round(1 / 3.0, 20)::text", digits), ("1 / 4.0 || ''", unfixed),
      ("concat(avg(1))", unfixed), ("array_to_string(ARRAY[1.5, 2], ',')", unfixed),
      ("x::text FROM (VALUES (1.0), (1.50)) v(x)", unfixed),
      ("ntile(x) OVER () FROM (VALUES (1)) v(x)", "ntile takes the same number for all rows here"),
      ("'a'::char(3)", "bpchar(3) is not offered here"),
      ("interval '1 day' day", "day behind an interval is offered with a number only"),
      ("interval(0) '1.6 s'", "interval(0) is not offered here"),
      (
        "to_char(now(), 'Day')",
        "to_char is offered with YYYY, MM, DD, HH24, MI, SS, MS, US and signs between them"
      ), ("'{'::json", "json is offered as what json_build_object gives only"),
      (
        "DISTINCT x * 2 FROM (VALUES (interval '1 day')) v(x)",
        "intervals that were added, multiplied or averaged are not offered in DISTINCT here"
      ),
    ])
  func refusals(expression: String, message: String) throws {
    #expect(try reader.rows("SELECT \(expression)") == ["error 0A000 \(message)"])
  }

  private static let digits = "numeric has 15 digits here"
  private static let unfixed =
    "a numeric becomes text here only where the statement fixes its digits behind the point"

  private static let vague = Answer.list(
    #"""
    trunc('1') => error 42725 function trunc(unknown) is not unique
    sum('1') => error 42725 function sum(unknown) is not unique
    array_agg('1') => error 42725 function array_agg(unknown) is not unique
    generate_series('1','1') => error 42725 function generate_series(unknown, unknown) is not unique
    date_trunc('day', '') => error 42725 function date_trunc(unknown, unknown) is not unique
    to_char(NULL, 'DD') => error 42725 function to_char(unknown, unknown) is not unique
    round('1'), trunc('1.25', 1), generate_series('1', 2) => 1|1.2|1; 1|1.2|2
    coalesce('a'::"char", 'b'::text) => error 42804 COALESCE types "char" and text cannot be matched
    'a'::"char" UNION SELECT 'b'::text => error 42804 UNION types "char" and text cannot be matched
    'a'::"char" = 'a'::text, coalesce(NULL, 'a'::"char", 'b') => t|a
    """#)

  @Test("Where PostgreSQL cannot choose a function or a type, none is chosen", arguments: vague)
  func choice(answer: Answer) throws { try check(answer) }

  @Test("Rows are grouped by subqueries that read them")
  func groups() throws {
    let query = "(SELECT max(y) FROM (VALUES (1), (5)) w(y) WHERE y >= x)"
    for (item, group) in [("AS m", "m"), ("", "1")] {
      #expect(
        try reader.rows(
          "SELECT \(query) \(item), count(*) FROM (VALUES (1), (2), (7)) v(x) GROUP BY \(group) "
            + "ORDER BY 2 DESC") == ["5|2", "null|1"])
    }
  }

  @Test("VALUES are sorted and limited")
  func lists() throws {
    #expect(try reader.rows("VALUES (1, 'a'), (2, 'b') ORDER BY 1 DESC LIMIT 1") == ["2|b"])
  }
}
