# What the scheduler says of pods with volumes and devices.
look: [Pod]
scheduling: true
shared:
  - &ready { conditions: [{ type: Ready, status: "True", reason: KubeletReady }], allocatable: { cpu: "4", memory: 8Gi, pods: "10" }, capacity: { cpu: "4", memory: 8Gi, pods: "10" } }
  - &a { kind: Node, metadata: { name: $ns.a, labels: { own: $ns, topology.kubernetes.io/zone: z } }, spec: { taints: [{ key: own, effect: NoSchedule }] }, status: *ready }
  - &volume { kind: PersistentVolume, metadata: { name: $ns.v }, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, csi: { driver: $ns.dev, volumeHandle: v } } }
  - &claim { kind: PersistentVolumeClaim, metadata: { name: c }, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], resources: { requests: { storage: 2Mi } } } }
  - &other { <<: *claim, metadata: { name: d } }
  - &late { kind: StorageClass, metadata: { name: $ns }, provisioner: $ns.dev, volumeBindingMode: WaitForFirstConsumer }
  - &here { nodeSelector: { own: $ns }, tolerations: [{ operator: Exists }], containers: [{ name: c, image: i }] }
  - &pod { kind: Pod, metadata: { name: one }, spec: { <<: *here, volumes: [{ name: v, persistentVolumeClaim: { claimName: c } }] } }
  - &next { kind: Pod, metadata: { name: two }, spec: { <<: *here, volumes: [{ name: v, persistentVolumeClaim: { claimName: d } }] } }
  - &limit { kind: CSINode, metadata: { name: $ns.a }, spec: { drivers: [{ name: $ns.dev, nodeID: x, allocatable: { count: 1 } }] } }
  - &class { kind: DeviceClass, metadata: { name: $ns.gpu }, spec: { selectors: [{ cel: { expression: 'device.driver == "gpu.example.com"' } }] } }
  - &devices { kind: ResourceSlice, metadata: { name: $ns.s }, spec: { driver: gpu.example.com, nodeName: $ns.a, pool: { name: $ns, generation: 1, resourceSliceCount: 1 }, devices: [{ name: g1 }] } }
  - &wish { kind: ResourceClaim, metadata: { name: c }, spec: { devices: { requests: [{ name: r, exactly: { deviceClassName: $ns.gpu } }] } } }
  - &user { kind: Pod, metadata: { name: one }, spec: { <<: *here, resourceClaims: [{ name: r, resourceClaimName: c }] } }
scenarios:
  a claim that does not exist:
    - create: [*a, *pod]
  a claim that should have its volume already:
    - create: [*a, *claim, *pod]
  a claim that is being deleted:
    - create: [*a, *volume, { <<: *claim, metadata: { name: c, finalizers: [example.com/hold] } }]
    - delete: [PersistentVolumeClaim/c]
    - create: *pod
  a class whose volumes are made by hand, and there is none:
    - create: [*a, { <<: *late, provisioner: kubernetes.io/no-provisioner }, *claim, *pod]
  a volume in another zone:
    - create: [*a, { <<: *volume, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, csi: { driver: $ns.dev, volumeHandle: v }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [other] }] }] } } } }, *claim]
      for: 18s
    - create: *pod
  a volume that names its node:
    - create: [*a, { <<: *volume, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, csi: { driver: $ns.dev, volumeHandle: v }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchFields: [{ key: metadata.name, operator: In, values: [$ns.a] }] }] } } } }, *claim]
      for: 18s
    - create: *pod
  a volume with the label of another zone:
    - create: [*a, { <<: *volume, metadata: { name: $ns.v, labels: { topology.kubernetes.io/zone: other } } }, *claim]
    - create: *pod
  a volume is being made for another node:
    - create: [*a, *late, { <<: *claim, metadata: { name: c, annotations: { volume.kubernetes.io/selected-node: other } } }, *pod]
  a class for other zones:
    - create: [*a, { <<: *late, allowedTopologies: [{ matchLabelExpressions: [{ key: topology.kubernetes.io/zone, values: [other] }] }] }, *claim, *pod]
  a driver that has too little room:
    - create: [*a, *late, { kind: CSIDriver, metadata: { name: $ns.dev }, spec: { storageCapacity: true } }, { kind: CSIStorageCapacity, metadata: { name: a }, storageClassName: $ns, capacity: 1Mi, nodeTopology: {} }, *claim, *pod]
  a node that has as many volumes as its driver takes:
    - create: [*a, *limit, *volume, *claim]
    - create: *pod
    - create: [{ <<: *volume, metadata: { name: $ns.w }, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, csi: { driver: $ns.dev, volumeHandle: w } } }, *other]
    - create: *next
  a disk of a plugin that a driver took over:
    - create: [*a, { kind: CSINode, metadata: { name: $ns.a }, spec: { drivers: [{ name: ebs.csi.aws.com, nodeID: x, allocatable: { count: 1 } }] } }]
    - create: { kind: Pod, metadata: { name: one }, spec: { <<: *here, volumes: [{ name: v, awsElasticBlockStore: { volumeID: vol-1 } }] } }
    - create: { kind: Pod, metadata: { name: two }, spec: { <<: *here, volumes: [{ name: v, awsElasticBlockStore: { volumeID: vol-2 } }] } }
  a volume of such a plugin, on a node without the driver's labels:
    - create: [*a, { kind: CSINode, metadata: { name: $ns.a, annotations: { storage.alpha.kubernetes.io/migrated-plugins: kubernetes.io/aws-ebs } }, spec: { drivers: [] } }, { kind: PersistentVolume, metadata: { name: $ns.v }, spec: { storageClassName: $ns, accessModes: [ReadWriteOnce], capacity: { storage: 5Mi }, awsElasticBlockStore: { volumeID: vol-1 }, nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [{ key: topology.kubernetes.io/zone, operator: In, values: [z] }] }] } } } }, *claim]
    - create: *pod
  a claim for one pod only:
    - create: [*a, { <<: *volume, spec: { storageClassName: $ns, accessModes: [ReadWriteOncePod], capacity: { storage: 5Mi }, csi: { driver: $ns.dev, volumeHandle: v } } }, { <<: *claim, spec: { storageClassName: $ns, accessModes: [ReadWriteOncePod], resources: { requests: { storage: 2Mi } } } }]
      # Kubernetes may bind the claim only at its next periodic check.
      for: 20s
    - create: *pod
    - create: { kind: Pod, metadata: { name: two }, spec: { <<: *here, volumes: [{ name: v, persistentVolumeClaim: { claimName: c } }] } }
  a device of a class that does not exist:
    - create: [*a, *wish, *user]
  a device that no node has:
    - create: [*a, *class, *wish, *user]
  a device that another pod has:
    - create: [*a, *class, *devices, *wish]
    - create: *user
    - create: [{ <<: *wish, metadata: { name: d } }, { kind: Pod, metadata: { name: two }, spec: { <<: *here, resourceClaims: [{ name: r, resourceClaimName: d }] } }]
  a device for an extended resource:
    - create: [*a, { <<: *class, spec: { extendedResourceName: $ns.dev/gpu, selectors: [{ cel: { expression: 'device.driver == "gpu.example.com"' } }] } }, *devices]
    - create: { kind: Pod, metadata: { name: one }, spec: { <<: *here, containers: [{ name: c, image: i, resources: { limits: { $ns.dev/gpu: "1" } } }] } }
    - create: { kind: Pod, metadata: { name: two }, spec: { <<: *here, containers: [{ name: c, image: i, resources: { limits: { $ns.dev/gpu: "1" } } }] } }
