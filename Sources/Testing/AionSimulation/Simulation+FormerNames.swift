// Names of earlier releases, for programs that use them.

@available(*, deprecated, renamed: "CoverageMarks")
public typealias Situations = CoverageMarks

extension CoverageMarks {
  @available(*, deprecated, renamed: "Mark")
  public typealias Situation = Mark
}

/// The cases keep their former names, for programs that switch over them.
extension CoverageMarks.Mark {
  /// The newer name of `snapshotPieceSent`.
  public static var snapshotChunkSent: Self { .snapshotPieceSent }
  /// The newer name of `strangerRefused`.
  public static var wipedMemberRefused: Self { .strangerRefused }
}

extension RunReport {
  @available(*, deprecated, renamed: "coverage")
  public var situations: CoverageMarks {
    get { coverage }
    set { coverage = newValue }
  }
}

extension Violation {
  @available(*, deprecated, renamed: "Property")
  public typealias Promise = Property

  @available(*, deprecated, renamed: "property")
  public var promise: Property {
    get { property }
    set { property = newValue }
  }
}

extension Complaint {
  @available(*, deprecated, renamed: "property")
  public var promise: Violation.Property {
    get { property }
    set { property = newValue }
  }
}
