import CSQLite
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// Accounts for SQLite's memory. SQLite counts and limits it only for the whole process, in which
/// nothing else uses SQLite. A count for each thread gives the share of one query.
enum SQLiteHeap {
  /// The bytes available to running queries.
  private static let room = 256 << 20
  /// The bytes that open cursors hold. They do not count against `room`.
  private static let held = Mutex(0)

  /// SQLite's default allocator. Safe to share: it holds only function pointers.
  nonisolated(unsafe) private static let system = {
    var methods = sqlite3_mem_methods()
    aion_config_memory(SQLITE_CONFIG_GETMALLOC, &methods)
    return methods
  }()

  /// The thread-specific value is not a pointer but the thread's balance in bytes.
  private static let key = {
    var key = pthread_key_t()
    pthread_key_create(&key, nil)
    return key
  }()

  private static var balance: Int {
    get { Int(bitPattern: pthread_getspecific(key)) }
    set { pthread_setspecific(key, UnsafeRawPointer(bitPattern: newValue)) }
  }

  private static func size(of block: UnsafeMutableRawPointer?) -> Int {
    block == nil ? 0 : Int(system.xSize(block))
  }

  private static let setUp: Void = {
    var methods = system
    methods.xMalloc = { count in
      let block = SQLiteHeap.system.xMalloc(count)
      SQLiteHeap.balance &+= SQLiteHeap.size(of: block)
      return block
    }
    methods.xFree = { block in
      SQLiteHeap.balance &-= SQLiteHeap.size(of: block)
      SQLiteHeap.system.xFree(block)
    }
    methods.xRealloc = { old, count in
      let before = SQLiteHeap.size(of: old)
      guard let block = SQLiteHeap.system.xRealloc(old, count) else { return nil }
      SQLiteHeap.balance &+= SQLiteHeap.size(of: block) - before
      return block
    }
    aion_config_memory(SQLITE_CONFIG_MALLOC, &methods)
    sqlite3_hard_heap_limit64(Int64(room))
  }()

  /// Runs `body` and adds its net SQLite allocations to `bytes`.
  static func counting<Result>(
    into bytes: inout Int, _ body: () throws(PostgresError) -> Result
  ) throws(PostgresError) -> Result {
    _ = setUp
    let before = balance
    defer { bytes += balance &- before }
    return try body()
  }

  /// Adjusts the bytes that open cursors hold.
  static func hold(_ bytes: Int) {
    held.withLock { held in
      held += bytes
      sqlite3_hard_heap_limit64(Int64(room + held))
      // The soft limit falls with the hard limit, but does not rise with it.
      sqlite3_soft_heap_limit64(Int64(room + held))
    }
  }
}
