#if canImport(CJemalloc)
  import CJemalloc
#endif

/// The memory allocator of the process: jemalloc if it was installed when the program was built,
/// otherwise the system's.
///
/// One thread allocates a request's memory and another frees it, and glibc is slow at that. So
/// `aiond` links jemalloc if its header is installed. The libraries leave the allocator to the
/// application.
///
/// Rejected alternatives: A process cannot enlarge glibc's thread caches for itself. mimalloc and
/// huge pages are no better.
enum Allocator {
  /// By default jemalloc returns free memory to the system only while the thread that has freed it
  /// goes on allocating. The threads of an opening or a snapshot do not.
  static func returnFreeMemoryWhileIdle() {
    #if canImport(CJemalloc)
      var isOn = true
      _ = mallctl("background_thread", nil, nil, &isOn, MemoryLayout<Bool>.size)
    #endif
  }

  /// A description for people. This reference also keeps the library linked, so that it replaces
  /// `malloc`.
  static var description: String {
    #if canImport(CJemalloc)
      var version: UnsafePointer<CChar>?
      var size = MemoryLayout.size(ofValue: version)
      if mallctl("version", &version, &size, nil, 0) == 0, let version {
        return "jemalloc \(String(cString: version).prefix { $0 != "-" })"
      }
      return "jemalloc"
    #else
      return "the system's malloc"
    #endif
  }
}
