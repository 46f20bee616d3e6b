import Foundation

#if os(Linux)
  import CEpoll
#endif

#if os(Linux)
  /// Finds the sockets that have something to read. Uses `epoll`, like `h2load`: idle sockets do
  /// not make a wait more expensive.
  struct Readiness: ~Copyable {
    private let descriptor = epoll_create1(0)
    private var events = [epoll_event](repeating: epoll_event(), count: 256)

    deinit { close(descriptor) }

    /// - Parameter place: The number by which `wait` returns the socket.
    mutating func watch(_ socket: Int32, as place: Int) throws {
      var event = epoll_event(events: EPOLLIN.rawValue, data: epoll_data(u64: UInt64(place)))
      guard epoll_ctl(descriptor, EPOLL_CTL_ADD, socket, &event) == 0 else {
        throw BenchmarkFailure("the system watches no socket: \(String(cString: strerror(errno)))")
      }
    }

    /// The sockets that have something to read. Waits for one, at most for this time.
    mutating func wait(milliseconds: Int32 = 100) -> [Int] {
      let count = epoll_wait(descriptor, &events, Int32(events.count), milliseconds)
      return events.prefix(max(0, Int(count))).map { Int($0.data.u64) }
    }
  }
#else
  /// Finds the sockets that have something to read.
  struct Readiness: ~Copyable {
    private var sockets: [pollfd] = []
    private var places: [Int] = []

    /// - Parameter place: The number by which `wait` returns the socket.
    mutating func watch(_ socket: Int32, as place: Int) throws {
      sockets.append(pollfd(fd: socket, events: Int16(POLLIN), revents: 0))
      places.append(place)
    }

    /// The sockets that have something to read. Waits for one, at most for this time.
    mutating func wait(milliseconds: Int32 = 100) -> [Int] {
      guard poll(&sockets, nfds_t(sockets.count), milliseconds) > 0 else { return [] }
      return sockets.indices.filter { sockets[$0].revents != 0 }.map { places[$0] }
    }
  }
#endif
