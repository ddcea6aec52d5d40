# StorageVersionMigrations. Kubernetes migrates from its garbage collector's cache, which catches up only by bookmarks.
# To record them, etcd needs a watch progress notification interval of a few seconds.
look: [StorageVersionMigration, CustomResourceDefinition]
shared:
  - &version { served: true, schema: { openAPIV3Schema: { type: object } } }
scenarios:
  a CRD's old storage version is dropped:
    - create: { kind: CustomResourceDefinition, metadata: { name: $ns.example.com }, spec: { group: example.com, scope: Cluster, names: { plural: $ns, kind: Migrated }, versions: [{ <<: *version, name: v1, storage: true }, { <<: *version, name: v2, storage: false }] } }
    - patch: { CustomResourceDefinition/$ns.example.com: { spec: { versions: [{ <<: *version, name: v1, storage: false }, { <<: *version, name: v2, storage: true }] } } }
      for: 35s
    - create: { kind: StorageVersionMigration, metadata: { name: $ns.m }, spec: { resource: { group: example.com, resource: $ns } } }
      for: 180s
  a resource that does not exist:
    - create: { kind: StorageVersionMigration, metadata: { name: $ns.m }, spec: { resource: { group: example.com, resource: none } } }
    - wait: 100s
  a resource that is not stored:
    - create: { kind: StorageVersionMigration, metadata: { name: $ns.m }, spec: { resource: { group: authentication.k8s.io, resource: tokenreviews } } }
