import AionMetadata
import AionModel
import AionOutput
import AionPlane
import ArgumentParser

extension Metadata {
  struct Index: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
      commandName: "index",
      abstract: "Create, drop and list indexes on the fields of JSON values.",
      discussion: """
        An index has no name: its prefix, its fields and --unique identify it. Give one to four \
        top-level fields with commas between them, such as state,runAt:date. The strings of a \
        field with :date compare as instants, and those of one with :uuid ignore case. If a field \
        ends in :optional, a value without it is left out of the index. The store refuses a value \
        that lacks any other field, or whose :date is not in the form of RFC 3339.

        To read an index, use metadata list --by.
        """,
      subcommands: [List.self, Create.self, Drop.self], defaultSubcommand: List.self)

    struct Definition: ParsableArguments {
      @Argument(help: "The prefix of the keys.") var prefix: String
      @Option(help: .init("The fields.", valueName: "fields")) var by: String
      @Flag(help: "No two keys may have the same fields.") var unique = false

      func validate() throws { _ = try index() }

      func index() throws -> IndexDefinition {
        let prefix = try [UInt8](argument: prefix)
        do { return try IndexDefinition(prefix: prefix, by: by, isUnique: unique) } catch {
          throw ValidationError(error.message)
        }
      }
    }

    struct List: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "list",
        abstract: "List the indexes, with their rows and their share of the quota.")

      @Argument(help: "Only indexes whose prefix begins with this.") var prefix = ""
      @OptionGroup var store: KeyStore

      func run() async throws {
        let query = IndexUsageQuery(under: try [UInt8](argument: prefix))
        var sheet = Sheet("prefix", "by", "unique", "built", "rows", "bytes")
        let usages = try await store.read { try await $0.ask(query) }
        for usage in usages {
          let index = usage.index.definition
          sheet.add(
            .text(index.prefix.bytes.escaped), .text(index.fieldArgument), .flag(index.isUnique),
            .flag(usage.index.isBuilt), .number(UInt64(usage.rows)), .number(UInt64(usage.bytes)))
        }
        store.printing.print(sheet)
        for warning in usages.compactMap(\.warning) {
          Message.print("aionctl: warning: \(warning)")
        }
      }
    }

    struct Create: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "create",
        abstract: "Build an index beside other writers, or finish one.",
        discussion: """
          It first checks all values and the quota. If the index cannot be built, the error names \
          up to 100 keys, or the size that is needed, and no part of the index stays.
          """)

      @OptionGroup var definition: Definition
      @Flag(help: "Allow a prefix that ends in a letter or digit.") var startingWith = false
      @OptionGroup var writing: Writing
      @OptionGroup var store: KeyStore

      func run() async throws {
        let index = try definition.index()
        let rows = try await store.write(writing) { plane in
          var bar = ProgressBar()
          defer { bar.end() }
          try await plane.build(index, allowsAnyPrefix: startingWith) {
            bar.show($0, of: $1, "keys are indexed")
          }
          return try await plane.countOfRows(in: index)
        }
        Message.print("aionctl: the \(index.words) is built, and has \(counted(rows, "row"))")
      }
    }

    struct Drop: AsyncParsableCommand {
      static let configuration = CommandConfiguration(
        commandName: "drop",
        abstract: "Remove an index, and leave its keys; exit code 1 if there is none.",
        discussion: "Programs that read the index fail until it is created again.")

      @OptionGroup var definition: Definition
      @OptionGroup var writing: Writing
      @OptionGroup var store: KeyStore

      func run() async throws {
        let index = try definition.index()
        guard try await store.write(writing, { try await $0.drop(index) }) else {
          Message.print("aionctl: there is no \(index.words); see aionctl metadata index list")
          throw ExitCode(1)
        }
        Message.print("aionctl: dropped the \(index.words)")
      }
    }
  }

  /// The options with which `list` reads an index.
  struct Rows: ParsableArguments {
    @Option(
      help: .init(
        "List in the order of the index on these fields. --before then bounds a field, as --from "
          + "does.", valueName: "fields"))
    var by: String?
    @Option(
      help: .init("With --by: the value of the first field; repeat it for more.", valueName: "json")
    )
    var equal: [String] = []
    @Option(help: .init("With --by: the lowest value of the next field.", valueName: "json"))
    var from: String?
    @Flag(help: "With --by: accept that values without a later optional field are left out.")
    var skipMissing = false

    /// Nil without `--by`.
    func range(within bounds: Bounds, at place: Place) throws -> IndexRange? {
      guard let by else {
        guard equal.isEmpty, from == nil, !skipMissing else {
          throw ValidationError("give --by, too")
        }
        return nil
      }
      guard bounds.after == nil, place.database == nil else {
        throw ValidationError("--by excludes --after and --database")
      }
      let prefix = try [UInt8](argument: bounds.prefix)
      do {
        return try IndexDefinition(prefix: prefix, by: by).entries(
          equalTo: Array(equal.joined(separator: ",").utf8), from: from.map { Array($0.utf8) },
          before: bounds.before.map { Array($0.utf8) }, skipsMissing: skipMissing)
      } catch {
        throw ValidationError(error.message)
      }
    }
  }
}
