import AionModel

extension LogDamage: CustomStringConvertible {
  public var description: String { finding.refusal == nil ? "\(place). \(finding.remedy)" : place }

  /// The place and the finding, without advice: what to do depends on whether other members hold
  /// the data.
  package var place: String {
    let position = offset == .zero ? "" : " at byte \(offset.bytes)"
    return "\(file)\(position)\(after == .zero ? "" : ", after index \(after)"): \(finding)"
  }
}

extension LogDamage.Finding: CustomStringConvertible {
  public var description: String {
    switch self {
    case .notAHeader: "there is no record header here"
    case .unfinished: "the record is incomplete"
    case .headerChecksum(let stored, let computed):
      "the header's checksum is \(hex(stored)), its bytes give \(hex(computed))"
    case .payloadChecksum(let stored, let computed):
      "the payload's checksum is \(hex(stored)), its bytes give \(hex(computed))"
    case .misplaced(let written): "this record was written for byte \(written.bytes)"
    case .strayRecord: "this record was written for another file"
    case .lengthOutOfLimits(let length, let limit):
      "a length of \(length.bytes) bytes is over the limit of \(limit.bytes)"
    case .indexOutOfRange(let index): "index \(index) is out of range"
    case .nonZeroPadding: "padding is not zero"
    case .undecodableFrame(let reason): "the LZ4 frame cannot be unpacked (\(reason))"
    case .undecodableRecord(let reason):
      reason.hasPrefix(LogReach.endsEarly)
        ? reason : refusal ?? "the records cannot be decoded (\(reason))"
    case .validBatchFollows(let at):
      "the batch does not hold, yet one written after it was synced follows at byte \(at.bytes)"
    case .indexGap(let expected, let found): "index \(expected) should follow, \(found) does"
    case .termWentBack(let from, let to): "term \(to) follows term \(from)"
    case .overwritesCommitted(let index, let commit):
      "index \(index) is written again although \(commit) was committed"
    case .commitBeyondEnd(let commit, let last):
      "index \(commit) was committed, but the log ends at \(last)"
    case .sealMissing: "the segment is not sealed although another follows"
    case .sealDisagrees: "the seal does not agree with the batches before it"
    case .bytesAfterSeal: "bytes follow the seal"
    case .misnamed(let written): "the file was written as \(written)"
    case .segmentMissing(let named):
      named.hasSuffix(SegmentNumber.fileExtension)
        ? "segment \(named) is missing" : "\(named) segment is missing"
    case .chainBroken(let stored, let computed):
      "it continues chain \(hex(stored)), the segment before it ends with \(hex(computed))"
    case .foreignCluster(let found, let expected):
      "it belongs to cluster \(found), this is cluster \(expected)"
    case .foreignReplica(let found, let expected):
      "it was written by member \(found), this is member \(expected)"
    case .futureVersion(let found, let supported):
      "it has format version \(found), this program reads up to \(supported)"
    case .unreadable(let error): error.description
    case .identityMissing: "there are log files but no identity"
    case .groupMissing: "there is an identity, and no record of its group"
    case .doesNotConnect(let snapshot, let logBegins):
      "the newest intact snapshot ends at \(snapshot), the log begins at \(logBegins)"
    }
  }

  /// Advice for the operator.
  fileprivate var remedy: String {
    switch self {
    case .foreignCluster, .foreignReplica, .misnamed, .strayRecord:
      "Move aside the file that does not belong here, or open the directory it came from"
    case .futureVersion: "Open it with the newer program"
    case .segmentMissing, .doesNotConnect, .identityMissing, .groupMissing, .sealMissing:
      "Put the missing file back, or see what `aionlog info` says of the directory"
    default:
      "`aionlog info` says what is lost and what to do"
    }
  }
}

func hex(_ value: UInt32) -> String {
  "0x" + value.hexadecimal(width: 8)
}
