/// The control plane of a sharded database: shards, nodes, routing and leadership.
public protocol ControlPlane: MetadataReader, MetadataWriter, NodeMembership, ShardResolver,
  ReplicaController
{}
