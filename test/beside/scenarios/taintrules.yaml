# DeviceTaintRules in scheduling and eviction. A rule's status follows an eviction after ten seconds.
look: [Pod, DeviceTaintRule]
scheduling: true
shared:
  - &class { kind: DeviceClass, metadata: { name: $ns.gpu }, spec: { selectors: [{ cel: { expression: 'device.driver == "$ns.dev"' } }] } }
  - &slice { kind: ResourceSlice, metadata: { name: $ns.s }, spec: { driver: $ns.dev, nodeName: node-1, pool: { name: $ns, generation: 1, resourceSliceCount: 1 }, devices: [{ name: g1 }, { name: g2 }] } }
  - &claim { kind: ResourceClaim, metadata: { name: c }, spec: { devices: { requests: [{ name: r, exactly: { deviceClassName: $ns.gpu } }] } } }
  - &tolerant { <<: *claim, spec: { devices: { requests: [{ name: r, exactly: { deviceClassName: $ns.gpu, tolerations: [{ operator: Exists, effect: NoExecute, tolerationSeconds: 3600 }] } }] } } }
  - &pod { kind: Pod, metadata: { name: one }, spec: { resourceClaims: [{ name: r, resourceClaimName: c }], containers: [{ name: c, image: i, resources: { claims: [{ name: r }] } }] } }
  - &rule { kind: DeviceTaintRule, metadata: { name: $ns.r }, spec: { deviceSelector: { driver: $ns.dev }, taint: { key: broken, effect: NoExecute } } }
scenarios:
  a rule keeps a pod waiting until it is deleted:
    - create: [*class, *slice, *claim, { <<: *rule, spec: { deviceSelector: { driver: $ns.dev }, taint: { key: broken, effect: NoSchedule } } }]
    - create: *pod
    - delete: [DeviceTaintRule/$ns.r]
      for: 8s
  a dry run counts what the eviction then does:
    - create: [*class, *slice, *claim]
    - create: *pod
    - create: { <<: *rule, spec: { deviceSelector: { driver: $ns.dev }, taint: { key: broken, effect: None } } }
    - patch: { DeviceTaintRule/$ns.r: { spec: { taint: { effect: NoExecute } } } }
      for: 25s
  a toleration delays the eviction, and the rule's deletion cancels it:
    - create: [*class, *slice, *tolerant]
    - create: *pod
    - create: *rule
    - delete: [DeviceTaintRule/$ns.r]
  a rule for another device evicts nothing:
    - create: [*class, *slice, *claim]
    - create: *pod
    - create: { <<: *rule, spec: { deviceSelector: { driver: $ns.dev, device: g2 }, taint: { key: broken, effect: NoExecute } } }
