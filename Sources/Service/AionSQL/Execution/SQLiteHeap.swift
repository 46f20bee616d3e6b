import CSQLite
import Synchronization

#if canImport(Glibc)
  import Glibc
#elseif canImport(Musl)
  import Musl
#elseif canImport(Darwin)
  import Darwin
#endif

/// SQLite's memory. SQLite counts and limits it for the whole process only, and nothing else in the
/// process uses SQLite. Here it is also counted for each thread, which tells what one query holds.
enum SQLiteHeap {
  /// Bytes for the queries that compute.
  private static let room = 256 << 20
  /// Bytes that open cursors hold; they leave the room to others.
  private static let held = Mutex(0)

  /// SQLite's own allocator. It has functions only.
  nonisolated(unsafe) private static let system = {
    var methods = sqlite3_mem_methods()
    aion_config_memory(SQLITE_CONFIG_GETMALLOC, &methods)
    return methods
  }()

  /// The value of this key is no pointer: it is the thread's balance in bytes.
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

  /// Runs `body`, which uses SQLite, and adds to `bytes` what it has allocated and not freed.
  static func counting<Result>(
    into bytes: inout Int, _ body: () throws(PostgresError) -> Result
  ) throws(PostgresError) -> Result {
    _ = setUp
    let before = balance
    defer { bytes += balance &- before }
    return try body()
  }

  /// Notes that open cursors hold so many bytes more, or fewer.
  static func hold(_ bytes: Int) {
    held.withLock { held in
      held += bytes
      sqlite3_hard_heap_limit64(Int64(room + held))
      // It falls with the hard limit, but does not rise with it.
      sqlite3_soft_heap_limit64(Int64(room + held))
    }
  }
}
