a taint evicts what does not tolerate it, and later what tolerates it for a time:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/later:
      phase: Pending
    Pod/now:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: out
    Pod/now:
      conditions:
        - "DisruptionTarget=True DeletionByTaintManager: Taint manager: deleting due to NoExecute taint @2+0s"
      deleting: true
    events:
      - "Pod/now TaintManagerEviction: Marking for deletion Pod $ns/now"
  - Pod/later:
      conditions:
        - "DisruptionTarget=True DeletionByTaintManager: Taint manager: deleting due to NoExecute taint @3+3s"
      deleting: true
    events:
      - "Pod/later TaintManagerEviction: Marking for deletion Pod $ns/later"
a taint that goes in time evicts nothing:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/later:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: out
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
    events:
      - "Pod/later TaintManagerEviction: Cancelling deletion of Pod $ns/later"
  - {}
a node that falls silent:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/web:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Pod/web:
      phase: Running
  - Node/$ns.a:
      conditions:
        - "Ready=Unknown NodeStatusUnknown: Kubelet stopped posting node status. @3+40s"
        - "MemoryPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @3+40s"
        - "DiskPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @3+40s"
        - "PIDPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @3+40s"
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/unreachable
          timeAdded: "@3+40s"
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          timeAdded: "@3+40s"
    Pod/web:
      conditions:
        - Ready=False @3+40s
    events:
      - "Node/$ns.a NodeNotReady: Node $ns.a status is now: NodeNotReady"
      - "Pod/web NodeNotReady: Node is not ready"
a node that says it is not ready and comes back:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/web:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Pod/web:
      phase: Running
  - Node/$ns.a:
      conditions:
        - "Ready=False KubeletNotReady "
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/not-ready
          timeAdded: "@3+0s"
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          timeAdded: "@3+1s"
  - Node/$ns.a:
      conditions:
        - "Ready=True KubeletReady "
      taints:
        - effect: NoSchedule
          key: own
    events:
      - "Pod/web TaintManagerEviction: Cancelling deletion of Pod $ns/web"
a node short of memory, disk and processes, and cordoned:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a:
      conditions:
        - "MemoryPressure=True "
        - "DiskPressure=True "
        - "PIDPressure=True "
        - "NetworkUnavailable=True "
        - "Ready=True KubeletReady "
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/memory-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/disk-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/pid-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/network-unavailable
          timeAdded: "@2+0s"
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/memory-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/disk-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/pid-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/network-unavailable
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/unschedulable
          timeAdded: "@3+0s"
  - Node/$ns.a:
      conditions:
        - "MemoryPressure=False "
        - "DiskPressure=Unknown "
        - "PIDPressure=True "
        - "NetworkUnavailable=True "
        - "Ready=True KubeletReady "
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/pid-pressure
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/network-unavailable
          timeAdded: "@2+0s"
        - effect: NoSchedule
          key: node.kubernetes.io/unschedulable
          timeAdded: "@3+0s"
pods of a node that was deleted:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/web:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a: gone
    Pod/web: gone
    events:
      - "Node/$ns.a RemovingNode: Node $ns.a event: Removing Node $ns.a from Controller"
pods that end on a node that is out of service:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    Pod/web:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Pod/web:
      deleting: true
  - Node/$ns.a:
      conditions:
        - "Ready=False KubeletReady "
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/not-ready
          timeAdded: "@3+0s"
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          timeAdded: "@3+1s"
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: node.kubernetes.io/out-of-service
          value: nodeshutdown
        - effect: NoSchedule
          key: node.kubernetes.io/not-ready
          timeAdded: "@4+0s"
        - effect: NoExecute
          key: node.kubernetes.io/not-ready
          timeAdded: "@4+2s"
    Pod/web: gone
    events:
      - "Pod/web TaintManagerEviction: Cancelling deletion of Pod $ns/web"
      - "Pod/web TaintManagerEviction: Marking for deletion Pod $ns/web (2 times)"
a pod that ends before it has a node:
  - Pod/web:
      finalizers:
        - example.com/hold
      phase: Pending
  - Pod/web:
      deleting: true
      phase: Failed
labels of a region follow the older ones:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      labels:
        beta.kubernetes.io/arch: amd64
        beta.kubernetes.io/os: linux
        kubernetes.io/arch: amd64
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
a pod that comes to a tainted node has its own time:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: out
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Pod/later:
      phase: Pending
  - Pod/later:
      conditions:
        - "DisruptionTarget=True DeletionByTaintManager: Taint manager: deleting due to NoExecute taint @3+3s"
      deleting: true
    events:
      - "Pod/later TaintManagerEviction: Marking for deletion Pod $ns/later"
a pod that tolerates a taint no longer:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      conditions:
        - "Ready=True KubeletReady "
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: out
          value: a
    Pod/stays:
      phase: Pending
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a:
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoExecute
          key: out
          value: b
    Pod/stays:
      conditions:
        - "DisruptionTarget=True DeletionByTaintManager: Taint manager: deleting due to NoExecute taint @2+0s"
      deleting: true
    events:
      - "Pod/stays TaintManagerEviction: Marking for deletion Pod $ns/stays"
a node that never says anything:
  - Node/$ns.a:
      annotations:
        node.alpha.kubernetes.io/ttl: "0"
      podCIDR: <ip>/24
      taints:
        - effect: NoSchedule
          key: own
    events:
      - "Node/$ns.a RegisteredNode: Node $ns.a event: Registered Node $ns.a in Controller"
  - Node/$ns.a:
      conditions:
        - "Ready=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @2+53s"
        - "MemoryPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @2+53s"
        - "DiskPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @2+53s"
        - "PIDPressure=Unknown NodeStatusNeverUpdated: Kubelet never posted node status. @2+53s"
      taints:
        - effect: NoSchedule
          key: own
        - effect: NoSchedule
          key: node.kubernetes.io/unreachable
          timeAdded: "@2+53s"
        - effect: NoExecute
          key: node.kubernetes.io/unreachable
          timeAdded: "@2+53s"
