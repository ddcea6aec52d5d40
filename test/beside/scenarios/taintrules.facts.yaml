a rule keeps a pod waiting until it is deleted:
  - DeviceTaintRule/$ns.r:
      conditions:
        - "EvictionInProgress=False OtherEffect: Eviction only happens for the NoExecute effect. @1+1s"
  - Pod/one:
      phase: Pending
      placing:
        - Unschedulable
        - cannot allocate all claims
        - "preemption: Preemption is not helpful for scheduling"
  - Pod/one:
      phase: Running
      placing: placed
    DeviceTaintRule/$ns.r: gone
a dry run counts what the eviction then does:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
  - DeviceTaintRule/$ns.r:
      conditions:
        - "EvictionInProgress=False NoEffect: 2 published devices selected. 1 allocated device selected. 1 pod would be evicted in 1
          namespace if the effect was NoExecute. This information will not be updated again. Recreate the DeviceTaintRule to trigger an
          update. @3+0s"
  - DeviceTaintRule/$ns.r:
      conditions:
        - "EvictionInProgress=False Completed: 1 pod evicted since starting the controller. @4+10s"
    Pod/one: gone
    events:
      - "Pod/one DeviceTaintManagerEviction: Marking for deletion"
a toleration delays the eviction, and the rule's deletion cancels it:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
  - DeviceTaintRule/$ns.r:
      conditions:
        - "EvictionInProgress=True PodsPendingEviction: 1 pod needs to be evicted in 1 namespace. @3+0s"
  - DeviceTaintRule/$ns.r: gone
    events:
      - "Pod/one DeviceTaintManagerEviction: Cancelling deletion"
a rule for another device evicts nothing:
  - {}
  - Pod/one:
      phase: Running
      placing: placed
  - DeviceTaintRule/$ns.r:
      conditions:
        - EvictionInProgress=False NotStarted @3+0s
