pods come one after another and go from the last:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - StatefulSet/db:
      availableReplicas: 1
      currentReplicas: 1
      observedGeneration: 2
      readyReplicas: 1
      replicas: 1
      updatedReplicas: 1
    Pod/db-1: gone
    Pod/db-2: gone
    events:
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
a partition keeps the first pods as they are:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
    StatefulSet/db:
      currentReplicas: 2
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
  - events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-0
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-1
    StatefulSet/db:
      currentReplicas: 3
      currentRevision: db-#2
      observedGeneration: 3
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
pods change only when somebody deletes them:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    StatefulSet/db:
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: null
  - Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-0
    StatefulSet/db:
      currentReplicas: 1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
a pod that does not become ready holds up the next one:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Pending
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 1
      currentRevision: db-#1
      observedGeneration: 1
      replicas: 1
      updateRevision: db-#1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    StatefulSet/db:
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: null
all pods at once:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-1:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-2:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Pending
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - StatefulSet/db:
      currentReplicas: 1
      observedGeneration: 2
      replicas: 1
      updatedReplicas: 1
    Pod/db-1: gone
    Pod/db-2: gone
    events:
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
a pod that failed is made again:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 1
      collisionCount: 0
      currentReplicas: 1
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      updateRevision: db-#1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-0 in StatefulSet db successful"
numbers may begin elsewhere:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-5:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "5"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-5
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-6:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "6"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-6
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-5 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-6 in StatefulSet db successful"
  - Pod/db-7:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "7"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-7
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      observedGeneration: 2
    Pod/db-5: gone
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-7 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-5 in StatefulSet db successful"
claims go with their pods where the set says so:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    PersistentVolumeClaim/data-db-0:
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app: db
      phase: Pending
      resources:
        requests:
          storage: 1Mi
    PersistentVolumeClaim/data-db-1:
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app: db
      phase: Pending
      resources:
        requests:
          storage: 1Mi
    Pod/db-0:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-1:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Pending
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "PersistentVolumeClaim/data-db-0 FailedBinding: no persistent volumes available for this claim and no storage class is set"
      - "PersistentVolumeClaim/data-db-1 FailedBinding: no persistent volumes available for this claim and no storage class is set"
      - "StatefulSet/db SuccessfulCreate: Create Claim data-db-0 Pod db-0 in StatefulSet db success"
      - "StatefulSet/db SuccessfulCreate: Create Claim data-db-1 Pod db-1 in StatefulSet db success"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - StatefulSet/db:
      currentReplicas: 1
      observedGeneration: 2
      replicas: 1
      updatedReplicas: 1
    PersistentVolumeClaim/data-db-1: gone
    Pod/db-1: gone
    events:
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
  - PersistentVolumeClaim/data-db-0:
      owners:
        - StatefulSet/db
    StatefulSet/db:
      observedGeneration: 3
  - ControllerRevision/db-#1: gone
    PersistentVolumeClaim/data-db-0: gone
    Pod/db-0: gone
    StatefulSet/db: gone
pods become available after their time:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 1
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      updateRevision: db-#1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      currentReplicas: 2
      readyReplicas: 2
      replicas: 2
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
old revisions go beyond the limit:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 1
      collisionCount: 0
      currentReplicas: 1
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      updateRevision: db-#1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-0
    StatefulSet/db:
      currentRevision: db-#2
      observedGeneration: 2
      updateRevision: db-#2
    ControllerRevision/db-#1: gone
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-0 in StatefulSet db successful"
  - ControllerRevision/db-#3:
      labels:
        app: db
        controller.kubernetes.io/hash: "#3"
      owners:
        - StatefulSet/db
      revision: 3
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#3
        statefulset.kubernetes.io/pod-name: db-0
    StatefulSet/db:
      currentRevision: db-#3
      observedGeneration: 3
      updateRevision: db-#3
    ControllerRevision/db-#2: gone
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-0 in StatefulSet db successful"
a set that was deleted alone takes its pods back:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - ControllerRevision/db-#1:
      owners: null
    Pod/db-0:
      owners: null
    Pod/db-1:
      owners: null
    StatefulSet/db: gone
  - ControllerRevision/db-#1:
      owners:
        - StatefulSet/db
    Pod/db-0:
      owners:
        - StatefulSet/db
    Pod/db-1:
      owners:
        - StatefulSet/db
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
a pod that a finalizer holds is not made again yet:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      finalizers:
        - example.com/held
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      finalizers:
        - example.com/held
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - Pod/db-0:
      deleting: true
      phase: Succeeded
    StatefulSet/db:
      availableReplicas: 1
      currentReplicas: 1
      readyReplicas: 1
      updatedReplicas: 1
  - Pod/db-0:
      phase: Running
      deleting: null
    StatefulSet/db:
      availableReplicas: 2
      currentReplicas: 2
      readyReplicas: 2
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
a rollout that stops at a pod that does not become ready, and its way back:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-2:
      annotations:
        beside/does: fail-probes
      conditions:
        - "Ready=False ContainersNotReady: containers with unready status: [c] @2+1s"
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
    StatefulSet/db:
      availableReplicas: 2
      currentReplicas: 2
      observedGeneration: 2
      readyReplicas: 2
      updateRevision: db-#2
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#1:
      revision: 3
    StatefulSet/db:
      observedGeneration: 3
      updateRevision: db-#1
      updatedReplicas: 2
a set that grows in the middle of a rollout by hand:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    StatefulSet/db:
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: null
  - Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-3:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "3"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-3
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 4
      observedGeneration: 3
      readyReplicas: 4
      replicas: 4
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-3 in StatefulSet db successful"
a set that grows above its partition:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-1
    StatefulSet/db:
      currentReplicas: 1
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
  - Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      observedGeneration: 3
      readyReplicas: 3
      replicas: 3
      updatedReplicas: 2
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
claims go with their set where it says so:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    PersistentVolumeClaim/data-db-0:
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app: db
      owners:
        - StatefulSet/db
      phase: Pending
      resources:
        requests:
          storage: 1Mi
    PersistentVolumeClaim/data-db-1:
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        app: db
      owners:
        - StatefulSet/db
      phase: Pending
      resources:
        requests:
          storage: 1Mi
    Pod/db-0:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-1:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Pending
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 2
      currentRevision: db-#1
      observedGeneration: 1
      replicas: 2
      updateRevision: db-#1
      updatedReplicas: 2
    events:
      - "PersistentVolumeClaim/data-db-0 FailedBinding: no persistent volumes available for this claim and no storage class is set"
      - "PersistentVolumeClaim/data-db-1 FailedBinding: no persistent volumes available for this claim and no storage class is set"
      - "StatefulSet/db SuccessfulCreate: Create Claim data-db-0 Pod db-0 in StatefulSet db success"
      - "StatefulSet/db SuccessfulCreate: Create Claim data-db-1 Pod db-1 in StatefulSet db success"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
  - StatefulSet/db:
      currentReplicas: 1
      observedGeneration: 2
      replicas: 1
      updatedReplicas: 1
    Pod/db-1: gone
    events:
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
  - ControllerRevision/db-#1: gone
    PersistentVolumeClaim/data-db-0: gone
    PersistentVolumeClaim/data-db-1: gone
    Pod/db-0: gone
    StatefulSet/db: gone
a third template before the second one is rolled out:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Running
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 3
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 3
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-2:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
      phase: Pending
    StatefulSet/db:
      availableReplicas: 2
      currentReplicas: 2
      observedGeneration: 2
      readyReplicas: 2
      updateRevision: db-#2
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#3:
      labels:
        app: db
        controller.kubernetes.io/hash: "#3"
      owners:
        - StatefulSet/db
      revision: 3
    StatefulSet/db:
      observedGeneration: 3
      updateRevision: db-#3
      updatedReplicas: null
in parallel, all unavailable pods are replaced at once:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-1:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-1
      owners:
        - StatefulSet/db
      phase: Pending
    Pod/db-2:
      annotations:
        beside/does: wait
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-2
      owners:
        - StatefulSet/db
      phase: Pending
    StatefulSet/db:
      availableReplicas: 0
      collisionCount: 0
      currentReplicas: 3
      currentRevision: db-#1
      observedGeneration: 1
      replicas: 3
      updateRevision: db-#1
      updatedReplicas: 3
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-0
    Pod/db-1:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "1"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-1
    Pod/db-2:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "2"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-2
    StatefulSet/db:
      observedGeneration: 2
      updateRevision: db-#2
      currentReplicas: null
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulCreate: Create Pod db-2 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-0 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-1 in StatefulSet db successful"
      - "StatefulSet/db SuccessfulDelete: Delete Pod db-2 in StatefulSet db successful"
an update is complete when users have deleted all old pods:
  - ControllerRevision/db-#1:
      labels:
        app: db
        controller.kubernetes.io/hash: "#1"
      owners:
        - StatefulSet/db
      revision: 1
    Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#1
        statefulset.kubernetes.io/pod-name: db-0
      owners:
        - StatefulSet/db
      phase: Running
    StatefulSet/db:
      availableReplicas: 1
      collisionCount: 0
      currentReplicas: 1
      currentRevision: db-#1
      observedGeneration: 1
      readyReplicas: 1
      replicas: 1
      updateRevision: db-#1
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
  - ControllerRevision/db-#2:
      labels:
        app: db
        controller.kubernetes.io/hash: "#2"
      owners:
        - StatefulSet/db
      revision: 2
    StatefulSet/db:
      observedGeneration: 2
      updateRevision: db-#2
      updatedReplicas: null
  - Pod/db-0:
      labels:
        app: db
        apps.kubernetes.io/pod-index: "0"
        controller-revision-hash: db-#2
        statefulset.kubernetes.io/pod-name: db-0
    StatefulSet/db:
      currentRevision: db-#2
      updatedReplicas: 1
    events:
      - "StatefulSet/db SuccessfulCreate: Create Pod db-0 in StatefulSet db successful"
