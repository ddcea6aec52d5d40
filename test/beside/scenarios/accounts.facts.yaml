what each namespace has comes back:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/default: {}
  - {}
what a namespace has is put right:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/default: {}
  - {}
a token lives as long as its account:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/bot: {}
    ServiceAccount/default: {}
  - Secret/t:
      annotations:
        kubernetes.io/service-account.name: bot
        kubernetes.io/service-account.uid: <uid>
      keys:
        - ca.crt
        - namespace
        - token
      type: kubernetes.io/service-account-token
  - {}
  - Secret/t: gone
    ServiceAccount/bot: gone
a token of an account that does not exist:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/default: {}
a token that is deleted leaves its account's list:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/bot:
      secrets:
        - name: t
        - name: other
    ServiceAccount/default: {}
  - Secret/t:
      annotations:
        kubernetes.io/service-account.name: bot
        kubernetes.io/service-account.uid: <uid>
      keys:
        - ca.crt
        - namespace
        - token
      type: kubernetes.io/service-account-token
  - ServiceAccount/bot:
      secrets:
        - name: other
    Secret/t: gone
a namespace is emptied before it goes:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    Secret/held:
      finalizers:
        - example.com/hold
      type: Opaque
    ServiceAccount/default: {}
  - Namespace/$ns:
      conditions:
        - "NamespaceDeletionDiscoveryFailure=False ResourcesDiscovered: All resources successfully discovered @2+5s"
        - "NamespaceDeletionGroupVersionParsingFailure=False ParsedGroupVersions: All legacy kube types successfully parsed @2+5s"
        - "NamespaceDeletionContentFailure=False ContentDeleted: All content successfully deleted, may be waiting on finalization @2+5s"
        - "NamespaceContentRemaining=True SomeResourcesRemain: Some resources are remaining: secrets. has 1 resource instances @2+5s"
        - "NamespaceFinalizersRemaining=True SomeFinalizersRemain: Some content in the namespace has finalizers remaining: example.com/hold
          in 1 resource instances @2+5s"
      deleting: true
      phase: Terminating
    Secret/held:
      deleting: true
    ConfigMap/kube-root-ca.crt: gone
    ServiceAccount/default: gone
  - Namespace/$ns: gone
    Secret/held: gone
a namespace waits for pods that end:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/default: {}
  - Namespace/$ns:
      conditions:
        - "NamespaceDeletionDiscoveryFailure=False ResourcesDiscovered: All resources successfully discovered @2+5s"
        - "NamespaceDeletionGroupVersionParsingFailure=False ParsedGroupVersions: All legacy kube types successfully parsed @2+5s"
        - "NamespaceDeletionContentFailure=False ContentDeleted: All content successfully deleted, may be waiting on finalization @2+5s"
        - "NamespaceContentRemaining=False ContentRemoved: All content successfully removed @2+5s"
        - "NamespaceFinalizersRemaining=False ContentHasNoFinalizers: All content-preserving finalizers finished @2+5s"
      deleting: true
      phase: Terminating
  - ConfigMap/kube-root-ca.crt: gone
    Namespace/$ns: gone
    ServiceAccount/default: gone
a namespace that is empty goes at once:
  - {}
a token of an account that was made again:
  - ConfigMap/kube-root-ca.crt:
      annotations:
        kubernetes.io/description: Contains a CA bundle that can be used to verify the kube-apiserver when using internal endpoints such as the
          internal service IP or kubernetes.default.svc. No other usage is guaranteed across distributions of Kubernetes clusters.
      data:
        ca.crt: |
          <certificate>
    Namespace/$ns:
      finalizers:
        - kubernetes
      labels:
        kubernetes.io/metadata.name: $ns
      phase: Active
    ServiceAccount/bot: {}
    ServiceAccount/default: {}
  - {}
