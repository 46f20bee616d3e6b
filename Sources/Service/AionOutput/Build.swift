/// How this program was compiled.
package enum Build {
  package static var isOptimized: Bool { !_isDebugAssertConfiguration() }

  /// What a program says beside its timings; nil if they are those of an optimised build.
  package static var timingNote: String? {
    isOptimized ? nil : "timed in a debug build, which computes many times slower than --release"
  }
}
