import AionModel

extension ClusterRig {
  /// Sets the condition of a member's disk, also for its next starts.
  public func setDisk(of number: Int, to condition: DiskCondition) throws(RigFailure) {
    try system(of: number).set(condition)
  }

  /// Sets a member's wall clock ahead of the true time; negative: behind.
  public func setClock(of number: Int, ahead: Duration) throws(RigFailure) {
    try system(of: number).setClock(ahead: ahead.wholeNanoseconds)
  }

  /// How often a member has met injected faults.
  package func encounters(of number: Int) throws(RigFailure) -> HostileEncounters {
    try system(of: number).encounters
  }

  private func system(of number: Int) throws(RigFailure) -> HostileSystem {
    guard let system = try node(number).system else {
      throw .refused("this group was begun with systems that do not fail")
    }
    return system
  }
}
