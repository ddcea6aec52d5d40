look: [StatefulSet, Pod, PersistentVolumeClaim, ControllerRevision]
shared:
  - &pod { containers: [{ name: c, image: i }] }
  - &db { metadata: { labels: { app: db } }, spec: *pod }
  - &waiting { metadata: { labels: { app: db }, annotations: { beside/does: wait } }, spec: *pod }
  - &base { serviceName: db, replicas: 3, selector: { matchLabels: { app: db } }, template: *db }
  - &next { spec: { template: { spec: { containers: [{ name: c, image: next }] } } } }
  - &claims [{ metadata: { name: data }, spec: { storageClassName: "", accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } } }]
scenarios:
  pods come one after another and go from the last:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: *base }
    - patch: { StatefulSet/db: { spec: { replicas: 1 } } }
  a partition keeps the first pods as they are:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 2 } } } }
    - patch: { StatefulSet/db: *next }
    - delete: [Pod/db-0]
    - patch: { StatefulSet/db: { spec: { updateStrategy: { rollingUpdate: { partition: 0 } } } } }
  pods change only when somebody deletes them:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, updateStrategy: { type: OnDelete } } }
    - patch: { StatefulSet/db: *next }
    - delete: [Pod/db-0]
  a pod that does not become ready holds up the next one:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, template: *waiting } }
    - patch: { StatefulSet/db: { spec: { template: { metadata: { annotations: { beside/does: null } } } } } }
  all pods at once:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, podManagementPolicy: Parallel, template: *waiting } }
    - patch: { StatefulSet/db: { spec: { replicas: 1 } } }
  a pod that failed is made again:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 1 } }
    - status: { Pod/db-0: { phase: Failed } }
  numbers may begin elsewhere:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, ordinals: { start: 5 } } }
    - patch: { StatefulSet/db: { spec: { ordinals: { start: 6 } } } }
  claims go with their pods where the set says so:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, template: *waiting, podManagementPolicy: Parallel, volumeClaimTemplates: *claims, persistentVolumeClaimRetentionPolicy: { whenScaled: Delete, whenDeleted: Retain } } }
    - patch: { StatefulSet/db: { spec: { replicas: 1 } } }
    - patch: { StatefulSet/db: { spec: { persistentVolumeClaimRetentionPolicy: { whenScaled: Retain, whenDeleted: Delete } } } }
    - delete: [StatefulSet/db]
  pods become available after their time:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, minReadySeconds: 6 } }
    - wait: 10s
  old revisions go beyond the limit:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 1, revisionHistoryLimit: 0 } }
    - patch: { StatefulSet/db: *next }
    - patch: { StatefulSet/db: { spec: { template: { spec: { containers: [{ name: c, image: third }] } } } } }
  a set that was deleted alone takes its pods back:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2 } }
    - delete: [StatefulSet/db]
      propagation: Orphan
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 3 } }
  a pod that a finalizer holds is not made again yet:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, template: { metadata: { labels: { app: db }, finalizers: [example.com/held] }, spec: *pod } } }
    - delete: [Pod/db-0]
    - patch: { Pod/db-0: { metadata: { finalizers: null } } }
  a rollout that stops at a pod that does not become ready, and its way back:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: *base }
    - patch: { StatefulSet/db: { spec: { template: { metadata: { annotations: { beside/does: fail-probes } } } } } }
    - patch: { StatefulSet/db: { spec: { template: { metadata: { annotations: { beside/does: null } } } } } }
  a set that grows in the middle of a rollout by hand:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, updateStrategy: { type: OnDelete } } }
    - patch: { StatefulSet/db: *next }
    - patch: { StatefulSet/db: { spec: { replicas: 4 } } }
  a set that grows above its partition:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, updateStrategy: { type: RollingUpdate, rollingUpdate: { partition: 1 } } } }
    - patch: { StatefulSet/db: *next }
    - patch: { StatefulSet/db: { spec: { replicas: 3 } } }
  claims go with their set where it says so:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 2, podManagementPolicy: Parallel, template: *waiting, volumeClaimTemplates: *claims, persistentVolumeClaimRetentionPolicy: { whenScaled: Retain, whenDeleted: Delete } } }
    - patch: { StatefulSet/db: { spec: { replicas: 1 } } }
    - delete: [StatefulSet/db]
      for: 8s
  a third template before the second one is rolled out:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: *base }
    - patch: { StatefulSet/db: { spec: { template: { metadata: { annotations: { beside/does: wait } } } } } }
    - patch: { StatefulSet/db: { spec: { template: { metadata: { annotations: { beside/does: null, third: yes } } } } } }
  in parallel, all unavailable pods are replaced at once:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, podManagementPolicy: Parallel, template: *waiting } }
    - patch: { StatefulSet/db: *next }
  an update is complete when users have deleted all old pods:
    - create: { kind: StatefulSet, metadata: { name: db }, spec: { <<: *base, replicas: 1, updateStrategy: { type: OnDelete } } }
    - patch: { StatefulSet/db: *next }
    - delete: [Pod/db-0]
