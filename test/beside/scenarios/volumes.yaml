# Binding and protection of volumes, claims of pods.
look: [PersistentVolume, PersistentVolumeClaim, Pod]
shared:
  - &volume { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, nfs: { server: localhost, path: / } }
  - &claim { storageClassName: $ns, accessModes: [ReadWriteOnce], resources: { requests: { storage: 2Mi } } }
  - &user { kind: Pod, metadata: { name: user }, spec: { containers: [{ name: c, image: i }], volumes: [{ name: v, persistentVolumeClaim: { claimName: c } }] } }
scenarios:
  a claim gets the smallest volume that fits and gives it back:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.big }, spec: { <<: *volume, capacity: { storage: 9Mi } } }, { kind: PersistentVolume, metadata: { name: $ns.fits }, spec: *volume }, { kind: PersistentVolume, metadata: { name: $ns.small }, spec: { <<: *volume, capacity: { storage: 1Mi } } }]
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }
    - delete: [PersistentVolumeClaim/c]
  a claim whose class does not exist finds a volume that comes later:
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }
    - create: { kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }
      for: 20s
  a claim asks for a volume that does not fit:
    - create: { kind: PersistentVolume, metadata: { name: $ns.a }, spec: { <<: *volume, capacity: { storage: 1Mi } } }
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: { <<: *claim, volumeName: $ns.a } }
  a volume that is kept for a claim waits for it:
    - create: { kind: PersistentVolume, metadata: { name: $ns.a }, spec: { <<: *volume, claimRef: { name: c, namespace: $ns } } }
    - create: { kind: PersistentVolumeClaim, metadata: { name: other }, spec: *claim }
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }
  a claim whose volume was deleted is lost:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - delete: [PersistentVolume/$ns.a]
    - patch: { PersistentVolume/$ns.a: { metadata: { finalizers: null } } }
  a volume that nothing can delete:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: { <<: *volume, persistentVolumeReclaimPolicy: Delete } }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - delete: [PersistentVolumeClaim/c]
  a claim stays while a pod uses it:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - create: *user
    - delete: [PersistentVolumeClaim/c]
    - delete: [Pod/user]
  a claim waits for its first pod:
    - create: [{ kind: StorageClass, metadata: { name: $ns }, provisioner: kubernetes.io/no-provisioner, volumeBindingMode: WaitForFirstConsumer }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - create: { kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }
    - create: *user
  a claim of a class with an outside provisioner:
    - create: [{ kind: StorageClass, metadata: { name: $ns }, provisioner: example.com/none }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
  a pod's own claim lives and goes with it:
    - create: { kind: Pod, metadata: { name: own }, spec: { containers: [{ name: c, image: i }], volumes: [{ name: v, ephemeral: { volumeClaimTemplate: { metadata: { labels: { of: own } }, spec: *claim } } }] } }
    - delete: [Pod/own]
  a pod's own claim whose name is taken:
    - create: { kind: PersistentVolumeClaim, metadata: { name: own-v }, spec: *claim }
    - create: { kind: Pod, metadata: { name: own }, spec: { containers: [{ name: c, image: i }], volumes: [{ name: v, ephemeral: { volumeClaimTemplate: { spec: *claim } } }] } }
    - delete: [PersistentVolumeClaim/own-v]
  a volume without its claim's label is not chosen:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a, labels: { tier: one } }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: { <<: *claim, selector: { matchLabels: { tier: two } } } }]
    - patch: { PersistentVolume/$ns.a: { metadata: { labels: { tier: two } } } }
      for: 20s
  a bound claim asks for more:
    - create: [{ kind: StorageClass, metadata: { name: $ns }, provisioner: example.com/none, allowVolumeExpansion: true }, { kind: PersistentVolume, metadata: { name: $ns.a }, spec: { <<: *volume, nfs: null, csi: { driver: example.com, volumeHandle: v } } }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - patch: { PersistentVolumeClaim/c: { spec: { resources: { requests: { storage: 8Mi } } } } }
    - patch: { PersistentVolumeClaim/c: { metadata: { labels: { a: b } } } }
    - patch: { PersistentVolumeClaim/c: { spec: { resources: { requests: { storage: 9Mi } } } } }
  a volume stays while it is bound:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - delete: [PersistentVolume/$ns.a]
    - delete: [PersistentVolumeClaim/c]
  a claim that no pod was given a node with goes at once:
    - create: [{ kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }, { <<: *user, spec: { schedulerName: none, containers: [{ name: c, image: i }], volumes: [{ name: v, persistentVolumeClaim: { claimName: c } }] } }]
    - delete: [PersistentVolumeClaim/c]
  a claim stays while a pod that is over is there:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }, *user]
    - exit: { Pod/user: 0 }
    - delete: [PersistentVolumeClaim/c]
  a pod's own claims of two volumes:
    - create: { kind: Pod, metadata: { name: own }, spec: { containers: [{ name: c, image: i }], volumes: [{ name: v, ephemeral: { volumeClaimTemplate: { spec: *claim } } }, { name: w, ephemeral: { volumeClaimTemplate: { metadata: { annotations: { about: w } }, spec: *claim } } }] } }
    - delete: [PersistentVolumeClaim/own-v]
  a claim for a block device is not given a file system:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: { <<: *claim, volumeMode: Block } }]
    - create: { kind: PersistentVolumeClaim, metadata: { name: named }, spec: { <<: *claim, volumeMode: Block, volumeName: $ns.a } }
  a volume kept for a claim that is gone and comes again:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - delete: [PersistentVolumeClaim/c]
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: { <<: *claim, volumeName: $ns.a } }
    - patch: { PersistentVolume/$ns.a: { spec: { claimRef: null } } }
      for: 20s
  a claim of a class that does not grow asks for more:
    - create: [{ kind: StorageClass, metadata: { name: $ns }, provisioner: example.com/none }, { kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }]
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }
    - patch: { PersistentVolumeClaim/c: { spec: { resources: { requests: { storage: 4Mi } } } } }
  a claim asks for more of a volume that no driver can grow:
    - create: [{ kind: StorageClass, metadata: { name: $ns }, provisioner: kubernetes.io/no-provisioner, allowVolumeExpansion: true }, { kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }]
    - create: { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }
    - patch: { PersistentVolumeClaim/c: { spec: { resources: { requests: { storage: 8Mi } } } } }
  a claim is unused until a pod references it, and again when the pod ends:
    - create: [{ kind: PersistentVolume, metadata: { name: $ns.a }, spec: *volume }, { kind: PersistentVolumeClaim, metadata: { name: c }, spec: *claim }]
    - create: *user
    - exit: { Pod/user: 0 }
