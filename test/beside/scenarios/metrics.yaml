# Autoscalers with metrics.
look: [HorizontalPodAutoscaler, StatefulSet]
shared:
  - &pod { containers: [{ name: c, image: i, resources: { requests: { cpu: 100m, memory: 10Mi } } }] }
  - &web { kind: StatefulSet, metadata: { name: web }, spec: { serviceName: web, podManagementPolicy: Parallel, replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: *pod } } }
  - &busy-0 { kind: PodMetrics, metadata: { name: web-0, labels: { app: web } }, timestamp: now+0s, window: 1s, containers: [{ name: c, usage: { cpu: 150m, memory: 20Mi } }] }
  - &busy-1 { kind: PodMetrics, metadata: { name: web-1, labels: { app: web } }, timestamp: now+0s, window: 1s, containers: [{ name: c, usage: { cpu: 150m, memory: 20Mi } }] }
  - &idle-0 { kind: PodMetrics, metadata: { name: web-0, labels: { app: web } }, timestamp: now+0s, window: 1s, containers: [{ name: c, usage: { cpu: 10m, memory: 1Mi } }] }
  - &idle-1 { kind: PodMetrics, metadata: { name: web-1, labels: { app: web } }, timestamp: now+0s, window: 1s, containers: [{ name: c, usage: { cpu: 10m, memory: 1Mi } }] }
  - &of { scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: web }, maxReplicas: 9 }
  - &cpu { type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }
  - &memory { type: Resource, resource: { name: memory, target: { type: AverageValue, averageValue: 8Mi } } }
  - &queue { type: External, external: { metric: { name: queue }, target: { type: AverageValue, averageValue: "10" } } }
  - &none { type: Pods, pods: { metric: { name: none }, target: { type: AverageValue, averageValue: "1" } } }
scenarios:
  pods use more than they should:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*cpu] } }]
      for: 20s
  pods use less, and the number is kept for a while:
    - create: *web
    - create: [*idle-0, *idle-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*cpu] } }]
      for: 20s
  pods use less, and nothing is kept:
    - create: *web
    - create: [*idle-0, *idle-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*memory], behavior: { scaleDown: { stabilizationWindowSeconds: 0 } } } }]
      for: 20s
  one pod has no metrics:
    - create: *web
    - create: [*busy-0, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*memory] } }]
      for: 20s
  a container's metrics:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [{ type: ContainerResource, containerResource: { name: memory, container: c, target: { type: Utilization, averageUtilization: 80 } } }] } }]
      for: 20s
  a container that no pod has:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [{ type: ContainerResource, containerResource: { name: memory, container: x, target: { type: Utilization, averageUtilization: 80 } } }] } }]
      for: 20s
  pods without requests have no utilization:
    - create: { <<: *web, spec: { serviceName: web, podManagementPolicy: Parallel, replicas: 2, selector: { matchLabels: { app: web } }, template: { metadata: { labels: { app: web } }, spec: { containers: [{ name: c, image: i }] } } } }
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*cpu] } }]
      for: 20s
  a queue outside the cluster:
    - create: *web
    - create: [{ kind: ExternalMetricValue, metadata: { name: a }, metricName: queue, timestamp: now+0s, value: "25" }, { kind: ExternalMetricValue, metadata: { name: b }, metricName: queue, timestamp: now+0s, value: "10" }, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*queue] } }]
      for: 20s
  the larger of two proposals counts:
    - create: *web
    - create: [*idle-0, *idle-1, { kind: ExternalMetricValue, metadata: { name: a }, metricName: queue, timestamp: now+0s, value: "30" }, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*cpu, *queue] } }]
      for: 20s
  one of two metrics fails, and the other asks for more:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*none, *memory] } }]
      for: 20s
  one of two metrics fails, and the other asks for less:
    - create: *web
    - create: [*idle-0, *idle-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*none, *memory], behavior: { scaleDown: { stabilizationWindowSeconds: 0 } } } }]
      for: 20s
  growth is limited by a policy:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [*memory], behavior: { scaleUp: { policies: [{ type: Pods, value: 1, periodSeconds: 60 }] } } } }]
      for: 35s
  a tolerance of its own:
    - create: *web
    - create: [*busy-0, *busy-1, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: { <<: *of, metrics: [{ type: Resource, resource: { name: memory, target: { type: AverageValue, averageValue: 15Mi } } }], behavior: { scaleUp: { tolerance: "0.5" } } } }]
      for: 20s
  an empty queue scales to zero, and a full one back:
    - create: *web
    - create: [{ kind: ExternalMetricValue, metadata: { name: a }, metricName: queue, timestamp: now+0s, value: "0" }, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: &zero { <<: *of, minReplicas: 0, metrics: [*queue], behavior: { scaleDown: { stabilizationWindowSeconds: 0 } } } }]
      for: 20s
    - patch: { ExternalMetricValue/a: { value: "20" } }
      for: 32s
  the minimum is raised after a scale to zero:
    - create: *web
    - create: [{ kind: ExternalMetricValue, metadata: { name: a }, metricName: queue, timestamp: now+0s, value: "0" }, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: *zero }]
    - patch: { HorizontalPodAutoscaler/h: { spec: { minReplicas: 2 } } }
  a target that a user scaled to zero stays there:
    - create: *web
    - patch: { StatefulSet/web: { spec: { replicas: 0 } } }
    - create: [{ kind: ExternalMetricValue, metadata: { name: a }, metricName: queue, timestamp: now+0s, value: "20" }, { kind: HorizontalPodAutoscaler, metadata: { name: h }, spec: *zero }]
differences:
  an empty queue scales to zero, and a full one back:
    "step 2, HorizontalPodAutoscaler/h, currentMetrics[0]": Kubernetes divides by zero replicas, and reports the smallest 64-bit number as the average
  the minimum is raised after a scale to zero:
    step 3, HorizontalPodAutoscaler/h, currentMetrics: the same
