a claim gets the smallest volume that fits and gives it back:
  - PersistentVolume/$ns.big:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
    PersistentVolume/$ns.fits:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
    PersistentVolume/$ns.small:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolume/$ns.fits:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      lastPhaseTransitionTime: "@2+0s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.fits
  - PersistentVolume/$ns.fits:
      lastPhaseTransitionTime: "@3+0s"
      phase: Released
    PersistentVolumeClaim/c: gone
a claim whose class does not exist finds a volume that comes later:
  - PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - 'PersistentVolumeClaim/c ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@2+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+0s"
      phase: Bound
      volumeName: $ns.a
a claim asks for a volume that does not fit:
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
    events:
      - 'PersistentVolumeClaim/c VolumeMismatch: Cannot bind to requested volume "$ns.a": requested PV is too small'
a volume that is kept for a claim waits for it:
  - PersistentVolume/$ns.a:
      claimRef:
        name: c
        namespace: $ns
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolumeClaim/other:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - 'PersistentVolumeClaim/other ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolume/$ns.a:
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      lastPhaseTransitionTime: "@3+0s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @3+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
a claim whose volume was deleted is lost:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolume/$ns.a:
      deleting: true
  - PersistentVolumeClaim/c:
      phase: Lost
      accessModes: null
      capacity: null
    PersistentVolume/$ns.a: gone
    events:
      - "PersistentVolumeClaim/c ClaimLost: Bound claim has lost its PersistentVolume. Data on the volume is lost!"
a volume that nothing can delete:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Delete
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolume/$ns.a:
      lastPhaseTransitionTime: "@2+0s"
      message: 'error getting deleter volume plugin for volume "$ns.a": no deletable volume plugin matched'
      phase: Failed
    PersistentVolumeClaim/c: gone
    events:
      - 'PersistentVolume/$ns.a VolumeFailedDelete: error getting deleter volume plugin for volume "$ns.a": no deletable volume plugin
        matched'
a claim stays while a pod uses it:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolumeClaim/c:
      conditions:
        - "Unused=False PodUsingPVC: A pod is currently referencing this PVC @2+0s"
    Pod/user:
      phase: Running
  - PersistentVolumeClaim/c:
      deleting: true
  - PersistentVolume/$ns.a:
      lastPhaseTransitionTime: "@4+0s"
      phase: Released
    PersistentVolumeClaim/c: gone
    Pod/user: gone
a claim waits for its first pod:
  - PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - "PersistentVolumeClaim/c WaitForFirstConsumer: waiting for first consumer to be created before binding"
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@2+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      lastPhaseTransitionTime: "@3+0s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=False PodUsingPVC: A pod is currently referencing this PVC @3+0s"
      phase: Bound
      volumeName: $ns.a
    Pod/user:
      phase: Running
a claim of a class with an outside provisioner:
  - PersistentVolumeClaim/c:
      annotations:
        volume.beta.kubernetes.io/storage-provisioner: example.com/none
        volume.kubernetes.io/storage-provisioner: example.com/none
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - "PersistentVolumeClaim/c ExternalProvisioning: Waiting for a volume to be created either by the external provisioner
        'example.com/none' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is
        running and correctly registered."
a pod's own claim lives and goes with it:
  - PersistentVolumeClaim/own-v:
      finalizers:
        - kubernetes.io/pvc-protection
      labels:
        of: own
      owners:
        - Pod/own
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    Pod/own:
      phase: Pending
    events:
      - 'PersistentVolumeClaim/own-v ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolumeClaim/own-v: gone
    Pod/own: gone
a pod's own claim whose name is taken:
  - PersistentVolumeClaim/own-v:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - 'PersistentVolumeClaim/own-v ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - Pod/own:
      phase: Pending
    events:
      - "Pod/own FailedBinding: ephemeral volume v: PVC $ns/own-v was not created for pod $ns/own (pod is not owner)"
  - PersistentVolumeClaim/own-v:
      owners:
        - Pod/own
a volume without its claim's label is not chosen:
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      labels:
        tier: one
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
    PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - 'PersistentVolumeClaim/c ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      labels:
        tier: two
      lastPhaseTransitionTime: "@2+1s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+1s"
      phase: Bound
      volumeName: $ns.a
a bound claim asks for more:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolumeClaim/c:
      resources:
        requests:
          storage: 8Mi
    events:
      - "PersistentVolumeClaim/c ExternalExpanding: waiting for an external controller to expand this PVC"
  - PersistentVolumeClaim/c:
      labels:
        a: b
  - PersistentVolumeClaim/c:
      resources:
        requests:
          storage: 9Mi
    events:
      - "PersistentVolumeClaim/c ExternalExpanding: waiting for an external controller to expand this PVC"
a volume stays while it is bound:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolume/$ns.a:
      deleting: true
  - PersistentVolume/$ns.a: gone
    PersistentVolumeClaim/c: gone
a claim that no pod was given a node with goes at once:
  - PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    Pod/user:
      phase: Pending
    events:
      - 'PersistentVolumeClaim/c ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolumeClaim/c: gone
a claim stays while a pod that is over is there:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=False PodUsingPVC: A pod is currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
    Pod/user:
      phase: Running
  - PersistentVolumeClaim/c:
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+0s"
    Pod/user:
      phase: Succeeded
  - PersistentVolumeClaim/c:
      deleting: true
a pod's own claims of two volumes:
  - PersistentVolumeClaim/own-v:
      finalizers:
        - kubernetes.io/pvc-protection
      owners:
        - Pod/own
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    PersistentVolumeClaim/own-w:
      annotations:
        about: w
      finalizers:
        - kubernetes.io/pvc-protection
      owners:
        - Pod/own
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    Pod/own:
      phase: Pending
    events:
      - 'PersistentVolumeClaim/own-v ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
      - 'PersistentVolumeClaim/own-w ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - {}
a claim for a block device is not given a file system:
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
    PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
    events:
      - 'PersistentVolumeClaim/c ProvisioningFailed: storageclass.storage.k8s.io "$ns" not found'
  - PersistentVolumeClaim/named:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
    events:
      - 'PersistentVolumeClaim/named VolumeMismatch: Cannot bind to requested volume "$ns.a": incompatible volumeMode'
a volume kept for a claim that is gone and comes again:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolume/$ns.a:
      lastPhaseTransitionTime: "@2+0s"
      phase: Released
    PersistentVolumeClaim/c: gone
  - PersistentVolumeClaim/c:
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Pending
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
    events:
      - 'PersistentVolumeClaim/c FailedBinding: volume "$ns.a" already bound to a different claim.'
  - PersistentVolume/$ns.a:
      lastPhaseTransitionTime: "@4+14s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @4+14s"
      phase: Bound
a claim of a class that does not grow asks for more:
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      lastPhaseTransitionTime: "@2+0s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - refused: 'persistentvolumeclaims "c" is forbidden: only dynamically provisioned pvc can be resized and the storageclass that provisions the
      pvc must support resize'
a claim asks for more of a volume that no driver can grow:
  - PersistentVolume/$ns.a:
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Available
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      lastPhaseTransitionTime: "@2+0s"
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @2+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolumeClaim/c:
      resources:
        requests:
          storage: 8Mi
    events:
      - "PersistentVolumeClaim/c ExternalExpanding: waiting for an external controller to expand this PVC"
a claim is unused until a pod references it, and again when the pod ends:
  - PersistentVolume/$ns.a:
      annotations:
        pv.kubernetes.io/bound-by-controller: yes
      claimRef:
        apiVersion: v1
        kind: PersistentVolumeClaim
        name: c
        namespace: $ns
        resourceVersion: ""
        uid: <uid>
      finalizers:
        - kubernetes.io/pv-protection
      lastPhaseTransitionTime: "@1+0s"
      persistentVolumeReclaimPolicy: Retain
      phase: Bound
    PersistentVolumeClaim/c:
      accessModes:
        - ReadWriteOnce
      annotations:
        pv.kubernetes.io/bind-completed: yes
        pv.kubernetes.io/bound-by-controller: yes
      capacity:
        storage: 5Mi
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @1+0s"
      finalizers:
        - kubernetes.io/pvc-protection
      phase: Bound
      resources:
        requests:
          storage: 2Mi
      volumeName: $ns.a
  - PersistentVolumeClaim/c:
      conditions:
        - "Unused=False PodUsingPVC: A pod is currently referencing this PVC @2+0s"
    Pod/user:
      phase: Running
  - PersistentVolumeClaim/c:
      conditions:
        - "Unused=True NoPodsUsingPVC: No pods are currently referencing this PVC @3+0s"
    Pod/user:
      phase: Succeeded
