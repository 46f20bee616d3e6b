// aion.v1.MemberNews (Docs/schema/aion/v1/log.proto)

import AionLog
import AionModel
import AionRaft
import AionWire

/// Data about members that a log entry has beside a membership change, in the change's `context`:
/// new instances and addresses.
///
/// Release 0.1.0 reads only the instance, and only in an entry that updates one member.
struct MemberNews {
  /// The new instance of the member that is updated.
  var instance: MemberInstance?
  /// Names and addresses of members.
  var contacts: [GroupRecord.Contact] = []
  /// What the leader has recorded of the group, for the member that this entry readmits.
  var records = Records()

  /// The part of the group record that all members share. A recovering member may have an older
  /// one than its snapshot: `cp -a` writes an old copy over the directory, and removes no files.
  struct Records {
    var instances: [MemberInstance] = []
    var contacts: [GroupRecord.Contact] = []
    var lastMember = ReplicaID(0)
  }

  func encoded() -> [UInt8] {
    var writer = WireWriter()
    instance?.encode(into: &writer)
    for contact in contacts { writer.message(4) { contact.encode(into: &$0) } }
    for instance in records.instances { writer.message(5) { instance.encode(into: &$0) } }
    for contact in records.contacts { writer.message(6) { contact.encode(into: &$0) } }
    writer.varint(7, records.lastMember.rawValue)
    return writer.bytes
  }

  init(instance: MemberInstance? = nil, contacts: [GroupRecord.Contact] = []) {
    self.instance = instance
    self.contacts = contacts
  }

  /// A context in another format contains no news.
  init(of change: ConfigurationChange) {
    let news = try? WireReader.reading(change.context) { (reader) throws(WireError) in
      try MemberNews(from: &reader)
    }
    self = news ?? MemberNews()
  }

  private init(from reader: inout WireReader) throws(WireError) {
    self.init()
    var instance = MemberInstance(0, 0)
    while let field = try reader.next() {
      switch field.number {
      case 1: instance.replica = ReplicaID(try reader.uint64(field))
      case 2: instance.incarnation = Incarnation(try reader.uint64(field))
      case 3: instance.generation = Generation(try reader.uint64(field))
      case 4:
        var nested = try reader.message(field)
        contacts.append(try GroupRecord.Contact(from: &nested))
      case 5:
        var nested = try reader.message(field)
        records.instances.append(try MemberInstance(from: &nested))
      case 6:
        var nested = try reader.message(field)
        records.contacts.append(try GroupRecord.Contact(from: &nested))
      case 7: records.lastMember = ReplicaID(try reader.uint64(field))
      default: try reader.skip(field)
      }
    }
    if instance.replica.rawValue > 0, instance.incarnation.rawValue > 0 { self.instance = instance }
  }
}
