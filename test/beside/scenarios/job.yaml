# The rarer branches of Kubernetes' job controller.
look: [Job, Pod]
shared:
  - &pod { restartPolicy: Never, containers: [{ name: c, image: i }] }
  - &again { restartPolicy: OnFailure, containers: [{ name: c, image: i }] }
  - &indexed { completionMode: Indexed, completions: 2, parallelism: 2, template: { spec: *pod } }
scenarios:
  an index that failed too often leaves the others alone:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, backoffLimitPerIndex: 0 } }
    - exit: { Pod/one-0*: 1 }
    - exit: { Pod/one-1*: 0 }
  an index that may fail once waits before its second pod:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, backoffLimitPerIndex: 1 } }
    - exit: { Pod/one-0*: 1 }
    - wait: 10s
    - exit: { Pod/one-1*: 0 }
  more failed indexes than allowed end the job and its pods:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, completions: 3, parallelism: 3, backoffLimitPerIndex: 0, maxFailedIndexes: 1 } }
    - exit: { Pod/one-0*: 1, Pod/one-1*: 1 }
  a pod that fails makes the next one wait and the others go on:
    - create: { kind: Job, metadata: { name: one }, spec: { completions: 3, parallelism: 2, template: { spec: { <<: *pod, containers: [{ name: c, image: i }] } } } }
    - exit: { Pod/one-*: 1 }
    - wait: 25s
  a suspended job ends its pods and forgets when it began:
    - create: { kind: Job, metadata: { name: one }, spec: { parallelism: 2, completions: 2, activeDeadlineSeconds: 3600, template: { spec: *pod } } }
    - patch: { Job/one: { spec: { suspend: true } } }
    - patch: { Job/one: { spec: { suspend: false } } }
  a job that begins suspended:
    - create: { kind: Job, metadata: { name: one }, spec: { suspend: true, template: { spec: *pod } } }
    - patch: { Job/one: { spec: { suspend: false } } }
    - exit: { Pod/one-*: 0 }
  a work queue is done when one pod succeeded and none is left:
    - create: { kind: Job, metadata: { name: one }, spec: { parallelism: 2, template: { spec: *pod } } }
    - exit: { Pod/one-*: 0 }
  a deadline ends pods that count as failed:
    - create: { kind: Job, metadata: { name: one }, spec: { parallelism: 2, completions: 2, activeDeadlineSeconds: 6, template: { spec: *pod } } }
    - wait: 6s
  fewer pods at a time end the surplus:
    - create: { kind: Job, metadata: { name: one }, spec: { parallelism: 3, completions: 5, template: { spec: *pod } } }
    - patch: { Job/one: { spec: { parallelism: 1 } } }
    - patch: { Job/one: { spec: { parallelism: 0 } } }
  an elastic job grows and shrinks with its completions:
    - create: { kind: Job, metadata: { name: one }, spec: *indexed }
    - patch: { Job/one: { spec: { parallelism: 3, completions: 3 } } }
    - exit: { Pod/one-2*: 0 }
    - patch: { Job/one: { spec: { parallelism: 1, completions: 1 } } }
    - exit: { Pod/one-0*: 0 }
  a rule that ignores a failure makes a new pod:
    - create:
        kind: Job
        metadata: { name: one }
        spec:
          backoffLimit: 0
          podFailurePolicy: { rules: [{ action: Ignore, onExitCodes: { operator: In, values: [42] } }, { action: FailJob, onExitCodes: { operator: In, values: [3] } }] }
          template: { spec: *pod }
    - exit: { Pod/one-*: 42 }
    - wait: 12s
    - status: { Pod/one-*: { phase: Failed, containerStatuses: [{ name: c, image: i, imageID: "", ready: false, restartCount: 0, state: { terminated: { exitCode: 3 } } }] } }
  a pod that was deleted is replaced at once:
    - create: { kind: Job, metadata: { name: one }, spec: { template: { spec: *pod } } }
    - delete: [Pod/one-*]
    - wait: 12s
  a pod that was deleted is replaced when it has ended, where only failed ones are:
    - create: { kind: Job, metadata: { name: one }, spec: { podReplacementPolicy: Failed, template: { metadata: { annotations: { beside/does: linger } }, spec: { <<: *pod, terminationGracePeriodSeconds: 8 } } } }
    - delete: [Pod/one-*]
    - wait: 20s
  containers that are restarted too often end the job:
    - create: { kind: Job, metadata: { name: one }, spec: { backoffLimit: 2, template: { spec: *again } } }
    - status: { Pod/one-*: { containerStatuses: [{ name: c, image: i, imageID: "", ready: true, restartCount: 2, state: { running: {} } }] } }
  one successful index may be enough:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, successPolicy: { rules: [{ succeededIndexes: "1" }] } } }
    - exit: { Pod/one-1*: 0 }
  a job of another controller is left alone:
    - create: { kind: Job, metadata: { name: one }, spec: { managedBy: example.com/other, template: { spec: *pod } } }
  pods that stay behind lose the job's finalizer:
    - create: { kind: Job, metadata: { name: one }, spec: { parallelism: 2, completions: 2, template: { spec: *pod } } }
    - delete: [Job/one]
      propagation: Orphan
  a pod with fitting labels is adopted and counted:
    - create: { kind: Pod, metadata: { name: own, labels: { app: mine } }, spec: *pod }
    - create: { kind: Job, metadata: { name: one }, spec: { manualSelector: true, selector: { matchLabels: { app: mine } }, template: { metadata: { labels: { app: mine } }, spec: *pod } } }
    - patch: { Pod/own: { metadata: { labels: { app: other } } } }
  a pod of a finished job that has its finalizer again may go:
    - create: { kind: Job, metadata: { name: one }, spec: { template: { spec: *pod } } }
    - exit: { Pod/one-*: 0 }
    - patch: { Pod/one-*: { metadata: { finalizers: [batch.kubernetes.io/job-tracking] } } }
    - delete: [Pod/one-*]
  a pod that lost its owner is taken back:
    - create: { kind: Job, metadata: { name: one }, spec: { template: { spec: *pod } } }
    - patch: { Pod/one-*: { metadata: { ownerReferences: null } } }
  more pods succeed than are needed:
    - create: [{ kind: Pod, metadata: { name: a, labels: { app: mine } }, spec: *pod }, { kind: Pod, metadata: { name: b, labels: { app: mine } }, spec: *pod }]
    - exit: { Pod/a: 0, Pod/b: 0 }
    - create: { kind: Job, metadata: { name: one }, spec: { manualSelector: true, selector: { matchLabels: { app: mine } }, template: { metadata: { labels: { app: mine } }, spec: *pod } } }
  a pod that was evicted is ignored by a rule:
    - create:
        kind: Job
        metadata: { name: one }
        spec: { backoffLimit: 0, podFailurePolicy: { rules: [{ action: Ignore, onPodConditions: [{ type: DisruptionTarget, status: "True" }] }] }, template: { spec: *pod } }
    - evict: [Pod/one-*]
      for: 15s
  a job that is deleted waits for its pods:
    - create: { kind: Job, metadata: { name: one }, spec: { template: { metadata: { annotations: { beside/does: linger } }, spec: { <<: *pod, terminationGracePeriodSeconds: 8 } } } }
    - delete: [Job/one]
      propagation: Foreground
    - wait: 10s
  a suspended job with indexes that failed:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, backoffLimitPerIndex: 0 } }
    - exit: { Pod/one-0*: 1 }
    - patch: { Job/one: { spec: { suspend: true } } }
    - patch: { Job/one: { spec: { suspend: false } } }
  a deadline that is put off:
    - create: { kind: Job, metadata: { name: one }, spec: { activeDeadlineSeconds: 8, template: { spec: *pod } } }
    - patch: { Job/one: { spec: { activeDeadlineSeconds: 14 } } }
    - wait: 12s
  a job whose pods come and go by its number at a time:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, completions: 5, parallelism: 2 } }
    - exit: { Pod/one-0*: 0 }
    - patch: { Job/one: { spec: { parallelism: 1 } } }
    - exit: { Pod/one-1*: 0 }
  enough indexes of some may be enough:
    - create: { kind: Job, metadata: { name: one }, spec: { <<: *indexed, completions: 4, parallelism: 4, successPolicy: { rules: [{ succeededIndexes: "0-2", succeededCount: 2 }] } } }
    - exit: { Pod/one-3*: 0 }
    - exit: { Pod/one-0*: 0, Pod/one-2*: 0 }
