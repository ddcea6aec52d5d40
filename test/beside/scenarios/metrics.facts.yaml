pods use more than they should:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededRescale: the HPA controller was able to update the target scale to 6 @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from cpu resource utilization
          (percentage of request) @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+15s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - resource:
            current:
              averageUtilization: 150
              averageValue: 150m
            name: cpu
          type: Resource
      currentReplicas: 4
      desiredReplicas: 6
      lastScaleTime: "@2+15s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 6
      currentReplicas: 6
      observedGeneration: 3
      readyReplicas: 6
      replicas: 6
      updatedReplicas: 6
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 4; reason: cpu resource utilization (percentage of request) above target"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 6; reason: cpu resource utilization (percentage of request) above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-3 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-4 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-5 in StatefulSet web successful"
pods use less, and the number is kept for a while:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ScaleDownStabilized: recent recommendations were higher than current one, applying the highest recent
          recommendation @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from cpu resource utilization
          (percentage of request) @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
      currentMetrics:
        - resource:
            current:
              averageUtilization: 10
              averageValue: 10m
            name: cpu
          type: Resource
      currentReplicas: 2
      desiredReplicas: 2
      observedGeneration: 1
pods use less, and nothing is kept:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory resource @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - resource:
            current:
              averageValue: 1Mi
            name: memory
          type: Resource
      currentReplicas: 1
      desiredReplicas: 1
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 1
      currentReplicas: 1
      observedGeneration: 2
      readyReplicas: 1
      replicas: 1
      updatedReplicas: 1
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 1; reason: All metrics below target"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-1 in StatefulSet web successful"
one pod has no metrics:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory resource @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - resource:
            current:
              averageValue: 20Mi
            name: memory
          type: Resource
      currentReplicas: 3
      desiredReplicas: 3
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 3
      currentReplicas: 3
      observedGeneration: 2
      readyReplicas: 3
      replicas: 3
      updatedReplicas: 3
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 3; reason: memory resource above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
a container's metrics:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededRescale: the HPA controller was able to update the target scale to 5 @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory container resource
          utilization (percentage of request) @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+15s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - containerResource:
            container: c
            current:
              averageUtilization: 200
              averageValue: 20Mi
            name: memory
          type: ContainerResource
      currentReplicas: 4
      desiredReplicas: 5
      lastScaleTime: "@2+15s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 5
      currentReplicas: 5
      observedGeneration: 3
      readyReplicas: 5
      replicas: 5
      updatedReplicas: 5
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 4; reason: memory container resource utilization (percentage of request)
        above target"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 5; reason: memory container resource utilization (percentage of request)
        above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-3 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-4 in StatefulSet web successful"
a container that no pod has:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @2+0s"
        - "ScalingActive=False FailedGetContainerResourceMetric: the HPA was unable to compute the replica count: failed to get memory
          utilization: did not receive metrics for targeted pods (pods might be unready) @2+0s"
      currentMetrics:
        - type: ""
      currentReplicas: 2
      desiredReplicas: 0
      observedGeneration: 1
    events:
      - "HorizontalPodAutoscaler/h FailedGetContainerResourceMetric: failed to get memory utilization: did not receive metrics for targeted
        pods (pods might be unready) (2 times)"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get x
        container metric value: failed to get memory utilization: did not receive metrics for targeted pods (pods might be unready) (2
        times)"
pods without requests have no utilization:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @2+0s"
        - "ScalingActive=False FailedGetResourceMetric: the HPA was unable to compute the replica count: failed to get cpu utilization:
          missing request for cpu in container c of Pod web-0 @2+0s"
      currentMetrics:
        - type: ""
      currentReplicas: 2
      desiredReplicas: 0
      observedGeneration: 1
    events:
      - "HorizontalPodAutoscaler/h FailedGetResourceMetric: failed to get cpu utilization: missing request for cpu in container c of Pod
        web-0 (2 times)"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 1), first error is: failed to get cpu
        resource metric value: failed to get cpu utilization: missing request for cpu in container c of Pod web-0 (2 times)"
a queue outside the cluster:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from external metric queue(nil)
          @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - external:
            current:
              averageValue: 8750m
            metric:
              name: queue
          type: External
      currentReplicas: 4
      desiredReplicas: 4
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 4
      currentReplicas: 4
      observedGeneration: 2
      readyReplicas: 4
      replicas: 4
      updatedReplicas: 4
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 4; reason: external metric queue(nil) above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-3 in StatefulSet web successful"
the larger of two proposals counts:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from cpu resource utilization
          (percentage of request) @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - resource:
            current:
              averageUtilization: 10
              averageValue: 10m
            name: cpu
          type: Resource
        - external:
            current:
              averageValue: "10"
            metric:
              name: queue
          type: External
      currentReplicas: 3
      desiredReplicas: 3
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 3
      currentReplicas: 3
      observedGeneration: 2
      readyReplicas: 3
      replicas: 3
      updatedReplicas: 3
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 3; reason: external metric queue(nil) above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
one of two metrics fails, and the other asks for more:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededRescale: the HPA controller was able to update the target scale to 5 @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory resource @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+15s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - type: ""
        - resource:
            current:
              averageValue: 20Mi
            name: memory
          type: Resource
      currentReplicas: 4
      desiredReplicas: 5
      lastScaleTime: "@2+15s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 5
      currentReplicas: 5
      observedGeneration: 3
      readyReplicas: 5
      replicas: 5
      updatedReplicas: 5
    events:
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered (2 times)"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 4; reason: memory resource above target"
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 5; reason: memory resource above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-3 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-4 in StatefulSet web successful"
one of two metrics fails, and the other asks for less:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @2+0s"
        - "ScalingActive=False FailedGetPodsMetric: the HPA was unable to compute the replica count: unable to get metric none: unable to
          fetch metrics from custom metrics API: no custom metrics API (custom.metrics.k8s.io) registered @2+0s"
      currentMetrics:
        - type: ""
        - resource:
            current:
              averageValue: 1Mi
            name: memory
          type: Resource
      currentReplicas: 2
      desiredReplicas: 0
      observedGeneration: 1
    events:
      - "HorizontalPodAutoscaler/h FailedGetPodsMetric: unable to get metric none: unable to fetch metrics from custom metrics API: no
        custom metrics API (custom.metrics.k8s.io) registered (2 times)"
      - "HorizontalPodAutoscaler/h FailedComputeMetricsReplicas: invalid metrics (1 invalid out of 2), first error is: failed to get pods
        metric value: unable to get metric none: unable to fetch metrics from custom metrics API: no custom metrics API
        (custom.metrics.k8s.io) registered (2 times)"
growth is limited by a policy:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory resource @2+0s"
        - "ScalingLimited=True ScaleUpLimit: the desired replica count is increasing faster than the maximum scale rate @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @2+0s"
      currentMetrics:
        - resource:
            current:
              averageValue: 20Mi
            name: memory
          type: Resource
      currentReplicas: 3
      desiredReplicas: 3
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 3
      currentReplicas: 3
      observedGeneration: 2
      readyReplicas: 3
      replicas: 3
      updatedReplicas: 3
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 3; reason: memory resource above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-2 in StatefulSet web successful"
a tolerance of its own:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from memory resource @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
      currentMetrics:
        - resource:
            current:
              averageValue: 20Mi
            name: memory
          type: Resource
      currentReplicas: 2
      desiredReplicas: 2
      observedGeneration: 1
an empty queue scales to zero, and a full one back:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from external metric queue(nil)
          @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=True ScaledToZero: the HPA controller scaled the workload to zero @2+0s"
      currentMetrics:
        - external:
            current:
              averageValue: -9223372036854775808m
            metric:
              name: queue
          type: External
      desiredReplicas: 0
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 0
      observedGeneration: 2
      replicas: 0
      currentReplicas: null
      readyReplicas: null
      updatedReplicas: null
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 0; reason: All metrics below target"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True ReadyForNewScale: recommended size matches current size @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from external metric queue(nil)
          @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @3+9s"
      currentMetrics:
        - external:
            current:
              averageValue: "10"
            metric:
              name: queue
          type: External
      currentReplicas: 2
      desiredReplicas: 2
      lastScaleTime: "@3+9s"
    StatefulSet/web:
      availableReplicas: 2
      currentReplicas: 2
      observedGeneration: 3
      readyReplicas: 2
      replicas: 2
      updatedReplicas: 2
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 2; reason: external metric queue(nil) above target"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
the minimum is raised after a scale to zero:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededRescale: the HPA controller was able to update the target scale to 0 @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from external metric queue(nil)
          @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=True ScaledToZero: the HPA controller scaled the workload to zero @2+0s"
      currentMetrics:
        - external:
            current:
              averageValue: "0"
            metric:
              name: queue
          type: External
      currentReplicas: 2
      desiredReplicas: 0
      lastScaleTime: "@2+0s"
      observedGeneration: 1
    StatefulSet/web:
      availableReplicas: 0
      observedGeneration: 2
      replicas: 0
      currentReplicas: null
      readyReplicas: null
      updatedReplicas: null
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 0; reason: All metrics below target"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededRescale: the HPA controller was able to update the target scale to 2 @2+0s"
        - "ScalingActive=True ValidMetricFound: the HPA was able to successfully calculate a replica count from external metric queue(nil)
          @2+0s"
        - "ScalingLimited=False DesiredWithinRange: the desired count is within the acceptable range @2+0s"
        - "ScaledToZero=False NotScaledToZero: the HPA controller did not scale the workload to zero @3+0s"
      currentMetrics:
        - external:
            current:
              averageValue: -9223372036854775808m
            metric:
              name: queue
          type: External
      desiredReplicas: 2
      lastScaleTime: "@3+0s"
      observedGeneration: 2
      currentReplicas: null
    StatefulSet/web:
      availableReplicas: 2
      currentReplicas: 2
      observedGeneration: 3
      readyReplicas: 2
      replicas: 2
      updatedReplicas: 2
    events:
      - "HorizontalPodAutoscaler/h SuccessfulRescale: New size: 2; reason: Current number of replicas below Spec.MinReplicas"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
a target that a user scaled to zero stays there:
  - StatefulSet/web:
      availableReplicas: 2
      collisionCount: 0
      currentReplicas: 2
      currentRevision: web-#1
      observedGeneration: 1
      readyReplicas: 2
      replicas: 2
      updateRevision: web-#1
      updatedReplicas: 2
    events:
      - "StatefulSet/web SuccessfulCreate: Create Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulCreate: Create Pod web-1 in StatefulSet web successful"
  - StatefulSet/web:
      availableReplicas: 0
      observedGeneration: 2
      replicas: 0
      currentReplicas: null
      readyReplicas: null
      updatedReplicas: null
    events:
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-0 in StatefulSet web successful"
      - "StatefulSet/web SuccessfulDelete: Delete Pod web-1 in StatefulSet web successful"
  - HorizontalPodAutoscaler/h:
      conditions:
        - "AbleToScale=True SucceededGetScale: the HPA controller was able to get the target's current scale @3+0s"
        - "ScalingActive=False ScalingDisabled: scaling is disabled since the replica count of the target is zero @3+0s"
      desiredReplicas: 0
      observedGeneration: 1
