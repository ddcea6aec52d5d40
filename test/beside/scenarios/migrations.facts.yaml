a CRD's old storage version is dropped:
  - CustomResourceDefinition/$ns.example.com:
      acceptedNames:
        kind: Migrated
        listKind: MigratedList
        plural: $ns
        singular: migrated
      conditions:
        - "NamesAccepted=True NoConflicts: no conflicts found @1+0s"
        - "Established=True InitialNamesAccepted: the initial names have been accepted @1+1s"
      storedVersions:
        - v1
  - CustomResourceDefinition/$ns.example.com:
      storedVersions:
        - v1
        - v2
  - CustomResourceDefinition/$ns.example.com:
      conditions:
        - "NamesAccepted=True NoConflicts: no conflicts found @1+0s"
        - "Established=True InitialNamesAccepted: the initial names have been accepted @1+1s"
        - "StorageMigrating=False MigrationSucceeded: The migration has succeeded and the stored versions have been updated @3+82s"
      storedVersions:
        - v2
    StorageVersionMigration/$ns.m:
      conditions:
        - "Running=False MigrationCompleted: Migration completed @3+82s"
        - "Succeeded=True StorageVersionMigrationSucceeded: Migration completed @3+82s"
      resourceVersion: ""
a resource that does not exist:
  - StorageVersionMigration/$ns.m:
      conditions:
        - "Running=True MigrationRunning: The migration is running @1+0s"
  - StorageVersionMigration/$ns.m:
      conditions:
        - "Running=False MigrationCompleted: Migration completed @2+77s"
        - "Failed=True StorageVersionMigrationFailed: resource does not exist in discovery @2+77s"
a resource that is not stored:
  - StorageVersionMigration/$ns.m:
      conditions:
        - "Running=False MigrationCompleted: Migration completed @1+0s"
        - 'Failed=True StorageVersionMigrationFailed: resource "authentication.k8s.io/v1, Resource=tokenreviews" does not support discovery
          operations: [update patch list] @1+0s'
