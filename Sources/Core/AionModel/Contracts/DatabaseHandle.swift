/// The system tables of one database; the engine conforms.
public protocol DatabaseCatalog: Sendable {
  /// The database that these tables describe.
  var databaseID: DatabaseID { get }
}

/// The storage of one database; the engine conforms.
public protocol DatabaseStorage: Sendable {
  /// The database that is stored here.
  var databaseID: DatabaseID { get }
}

/// An open database: its descriptor, system tables and storage.
///
/// Its description shows id and name only.
public struct DatabaseHandle: Sendable, CustomStringConvertible, CustomDebugStringConvertible {
  /// The database's descriptor when the handle was opened.
  public let descriptor: DatabaseDescriptor
  /// The database's system tables.
  public let catalog: any DatabaseCatalog
  /// The database's tables and indexes.
  public let storage: any DatabaseStorage

  public init(
    descriptor: DatabaseDescriptor, catalog: any DatabaseCatalog, storage: any DatabaseStorage
  ) {
    self.descriptor = descriptor
    self.catalog = catalog
    self.storage = storage
  }

  public var description: String { "DatabaseHandle(\(descriptor.id), \(descriptor.name))" }

  public var debugDescription: String { description }
}
