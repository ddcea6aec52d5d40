a claim gives its device back when its pod ends:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - Pod/one:
      phase: Succeeded
    ResourceClaim/c:
      allocation: null
      finalizers: null
      reservedFor: null
a claim gives its device back when its pod is deleted:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - ResourceClaim/c:
      allocation: null
      finalizers: null
      reservedFor: null
    Pod/one: gone
two pods share a claim:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    Pod/two:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
        - name: two
          resource: pods
          uid: <uid>
  - ResourceClaim/c:
      reservedFor:
        - name: two
          resource: pods
          uid: <uid>
    Pod/one: gone
  - ResourceClaim/c:
      allocation: null
      finalizers: null
      reservedFor: null
    Pod/two: gone
a claim that is deleted stays until its pod is gone:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - ResourceClaim/c:
      deleting: true
  - Pod/one: gone
    ResourceClaim/c: gone
a pod has a claim of its own:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/one-r-*:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      annotations:
        resource.kubernetes.io/pod-claim-name: r
      finalizers:
        - resource.kubernetes.io/delete-protection
      owners:
        - Pod/one
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - Pod/one:
      phase: Succeeded
    ResourceClaim/one-r-*: gone
  - Pod/one: gone
a pod waits for the template of its claim:
  - {}
  - Pod/one:
      phase: Pending
      placing:
        - ""
        - ""
    events:
      - 'Pod/one FailedResourceClaimCreation: PodResourceClaim r: resource claim template "t": resourceclaimtemplate.resource.k8s.io "t" not
        found'
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/one-r-*:
      allocation:
        allocationTimestamp: "@3+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      annotations:
        resource.kubernetes.io/pod-claim-name: r
      finalizers:
        - resource.kubernetes.io/delete-protection
      owners:
        - Pod/one
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
a pod waits for the device of another one:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/one-r-*:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      annotations:
        resource.kubernetes.io/pod-claim-name: r
      finalizers:
        - resource.kubernetes.io/delete-protection
      owners:
        - Pod/one
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims
        - "preemption: Preemption is not helpful for scheduling"
    ResourceClaim/two-r-*:
      annotations:
        resource.kubernetes.io/pod-claim-name: r
      owners:
        - Pod/two
  - Pod/two:
      phase: Running
      placing: placed
    ResourceClaim/two-r-*:
      allocation:
        allocationTimestamp: "@4+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: two
          resource: pods
          uid: <uid>
    Pod/one: gone
    ResourceClaim/one-r-*: gone
a device comes after the pod:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims
        - "preemption: Preemption is not helpful for scheduling"
    ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
the second of two alternatives:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r/few
            - device: g2
              driver: $ns.dev
              pool: $ns
              request: r/few
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
all devices of a class:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/c:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: r
            - device: g2
              driver: $ns.dev
              pool: $ns
              request: r
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      finalizers:
        - resource.kubernetes.io/delete-protection
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
two devices that must not be alike:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims
        - "preemption: Preemption is not helpful for scheduling"
a tainted device:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims
        - "preemption: Preemption is not helpful for scheduling"
an extended resource, as long as its pod runs:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
    ResourceClaim/one-extended-resources-*:
      allocation:
        allocationTimestamp: "@2+0s"
        devices:
          results:
            - device: g1
              driver: $ns.dev
              pool: $ns
              request: container-0-request-0
        nodeSelector:
          nodeSelectorTerms:
            - matchFields:
                - key: metadata.name
                  operator: In
                  values:
                    - node-*
      annotations:
        resource.kubernetes.io/extended-resource-claim: "true"
      finalizers:
        - resource.kubernetes.io/delete-protection
      owners:
        - Pod/one
      reservedFor:
        - name: one
          resource: pods
          uid: <uid>
  - Pod/one:
      phase: Succeeded
    ResourceClaim/one-extended-resources-*: gone
  - Pod/one: gone
a claim that the pod's node was chosen without:
  - ResourceClaim/c: {}
  - Pod/one:
      phase: Running
      placing:
        - ""
        - ""
