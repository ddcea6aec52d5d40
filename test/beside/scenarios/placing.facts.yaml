a claim that does not exist:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - persistentvolumeclaim "c" not found. not found
a claim that should have its volume already:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - pod has unbound immediate PersistentVolumeClaims. not found
a claim that is being deleted:
  - {}
  - {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - persistentvolumeclaim "c" is being deleted. not found
a class whose volumes are made by hand, and there is none:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't find available persistent volumes to bind, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a volume in another zone:
  - {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match PersistentVolume's node affinity, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a volume that names its node:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
a volume with the label of another zone:
  - {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match Pod's node affinity/selector, node(s) had no available volume zone
        - "preemption: Preemption is not helpful for scheduling"
a volume is being made for another node:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't find available persistent volumes to bind, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a class for other zones:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't find available persistent volumes to bind, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a driver that has too little room:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) did not have enough free storage, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a node that has as many volumes as its driver takes:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
  - {}
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match Pod's node affinity/selector, node(s) exceed max volume count
        - "preemption: No preemption victims found for incoming pod, Preemption is not helpful for scheduling"
a disk of a plugin that a driver took over:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match Pod's node affinity/selector, node(s) exceed max volume count
        - "preemption: No preemption victims found for incoming pod, Preemption is not helpful for scheduling"
a volume of such a plugin, on a node without the driver's labels:
  - {}
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match PersistentVolume's node affinity, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a claim for one pod only:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - node(s) didn't match Pod's node affinity/selector, node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access
          mode already in-use by another pod
        - "preemption: No preemption victims found for incoming pod, Preemption is not helpful for scheduling"
a device of a class that does not exist:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - "request r: device class $ns.gpu does not exist"
        - "preemption: Preemption is not helpful for scheduling"
a device that no node has:
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a device that another pod has:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
a device for an extended resource:
  - {}
  - Pod/one:
      phase: Pending
      placing: placed
  - Pod/two:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims, node(s) didn't match Pod's node affinity/selector
        - "preemption: Preemption is not helpful for scheduling"
