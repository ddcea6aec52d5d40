more pods than allowed:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 2
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 2
      readyReplicas: 2
      replicas: 2
      terminatingReplicas: 0
      updatedReplicas: 2
    HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @1+0s"
        - "ScalingActive=False FailedGetPodsMetric: the HPA was unable to compute the replica count: unable to get metric none: unable to
          fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered @1+15s"
      currentMetrics:
        - type: ""
      currentReplicas: 2
      desiredReplicas: 2
      lastScaleTime: "@1+0s"
      observedGeneration: 1
    events:
      - "Deployment/web ScalingReplicaSet: Scaled down replica set web-#1 from 4 to 2"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 4"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 2; reason: Current number of replicas above Spec.MaxReplicas"
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered"
fewer pods than allowed:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 5
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 2
      readyReplicas: 5
      replicas: 5
      terminatingReplicas: 0
      updatedReplicas: 5
    HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @1+0s"
        - "ScalingActive=False FailedGetPodsMetric: the HPA was unable to compute the replica count: unable to get metric none: unable to
          fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered @1+15s"
      currentMetrics:
        - type: ""
      currentReplicas: 5
      desiredReplicas: 5
      lastScaleTime: "@1+0s"
      observedGeneration: 1
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 4"
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 4 to 5"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 5; reason: Current number of replicas below Spec.MinReplicas"
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered"
a metric that nothing serves:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 4
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 4
      replicas: 4
      terminatingReplicas: 0
      updatedReplicas: 4
    HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScalingActive=False FailedGetPodsMetric: the HPA was unable to compute the replica count: unable to get metric none: unable to
          fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered @1+0s"
      currentMetrics:
        - type: ""
      currentReplicas: 4
      desiredReplicas: 0
      observedGeneration: 1
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 4"
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered (2 times)"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered (2 times)"
a target that does not exist:
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=False FailedGetScale: the HPA controller was unable to get the target's current scale: deployments.apps \"web\" not
          found @1+0s"
      desiredReplicas: 0
    events:
      - 'HorizontalPodAutoscaler/h FailedGetScale: deployments.apps "web" not found (2 times)'
a target without pods:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+0s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      replicas: 0
      terminatingReplicas: 0
    HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScalingActive=False ScalingDisabled: scaling is disabled since the replica count of the target is zero @1+0s"
      desiredReplicas: 0
      observedGeneration: 1
two autoscalers for the same pods:
  - Deployment/web:
      annotations:
        deployment.kubernetes.io/revision: "1"
      availableReplicas: 4
      conditions:
        - "Available=True MinimumReplicasAvailable: Deployment has minimum availability. @1+1s"
        - 'Progressing=True NewReplicaSetAvailable: ReplicaSet "web-#1" has successfully progressed. @1+0s'
      observedGeneration: 1
      readyReplicas: 4
      replicas: 4
      terminatingReplicas: 0
      updatedReplicas: 4
    HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScalingActive=False AmbiguousSelector: pods by selector app=web are controlled by more than one HPA (e.g. [...]) @1+0s"
      currentReplicas: 4
      desiredReplicas: 0
      observedGeneration: 1
    HorizontalPodAutoscaler/i:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @1+0s"
        - "ScalingActive=False AmbiguousSelector: pods by selector app=web are controlled by more than one HPA (e.g. [...]) @1+0s"
      currentReplicas: 4
      desiredReplicas: 0
      observedGeneration: 1
    events:
      - "Deployment/web ScalingReplicaSet: Scaled up replica set web-#1 from 0 to 4"
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/h AmbiguousSelector: pods by selector app=web are controlled by more than one HPA (e.g. [...]) (2 times)"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: pods by selector app=web are controlled by more than one HPA (e.g. [...])
        (2 times)"
      - "HorizontalPodAutoscaler/i FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/i FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered"
      - "HorizontalPodAutoscaler/i AmbiguousSelector: pods by selector app=web are controlled by more than one HPA (e.g. [...]) (2 times)"
      - "HorizontalPodAutoscaler/i FailedComputeMetricsReplicas: pods by selector app=web are controlled by more than one HPA (e.g. [...])
        (2 times)"
a target that cannot be scaled:
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=False FailedGetScale: the HPA controller was unable to get the target's current scale: the server could not find the
          requested resource @1+0s"
      desiredReplicas: 0
    events:
      - "HorizontalPodAutoscaler/h FailedGetScale: the server could not find the requested resource (2 times)"
