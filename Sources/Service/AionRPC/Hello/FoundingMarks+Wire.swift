// aion.v1.FoundingMarks (Docs/schema/aion/v1/rpc.proto)

package import AionModel
package import AionWire

extension FoundingMarks: WireMessage {
  package func encode(into writer: inout WireWriter) {
    for incarnation in incarnations.sorted() { writer.fixed64(1, incarnation.rawValue) }
    writer.bool(2, isFormed)
  }

  package init(from reader: inout WireReader) throws(WireError) {
    self.init([], isFormed: false)
    while let field = try reader.next() {
      switch field.number {
      case 1: incarnations.insert(Incarnation(try reader.fixed64(field)))
      case 2: isFormed = try reader.bool(field)
      default: try reader.skip(field)
      }
    }
  }
}
