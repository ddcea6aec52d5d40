import {
  container,
  DROPPED,
  elsewhere,
  ignored,
  mount,
  type Outcomes,
  pod,
  pulled,
  refused,
  refusedMount,
  tested,
  volume,
} from "./outcomes.ts";

const API = "src/control-plane/apiserver";
const PROBES = "test/node/kubelet/probes.test.ts";
const PROBER = "test/node/kubelet/prober.test.ts";
const PLAN = "test/node/kubelet/plan/plan.test.ts";
const IN_TIME = "test/node/kubelet/fields/in-time.test.ts";
const probe = (more: object): object => ({ readinessProbe: { exec: { command: ["check"] }, ...more } });
const variable = (valueFrom: object): object => ({ env: [{ name: "A", valueFrom }] });

const CONTAINER: Outcomes = {
  name: container({ name: "other" }),
  image: container({ image: "other" }),
  command: container({ command: ["a"] }),
  args: container({ args: ["a"] }),
  workingDir: container({ workingDir: "/w" }),
  ports: container({ ports: [{ containerPort: 80, hostPort: 8_080 }] }),
  envFrom: container({ envFrom: [{ configMapRef: { name: "conf" } }] }),
  env: container({ env: [{ name: "A", value: "b" }] }),
  resources: container({ resources: { limits: { memory: "64Mi" } } }),
  resizePolicy: tested("test/node/kubelet/pods/resize.test.ts"),
  restartPolicy: tested(PLAN),
  restartPolicyRules: tested(PLAN),
  volumeMounts: volume({ emptyDir: {} }, { configMap: { name: "conf" } }),
  volumeDevices: tested("test/integration/node-pods.test.ts"),
  livenessProbe: tested(PROBER),
  readinessProbe: container(probe({})),
  startupProbe: tested(PROBER),
  lifecycle: container({ lifecycle: { postStart: { exec: { command: ["begin"] } } } }),
  terminationMessagePath: container({ terminationMessagePath: "/dev/last-words" }),
  terminationMessagePolicy: tested("test/node/kubelet/last-words.test.ts"),
  imagePullPolicy: pulled({ imagePullPolicy: "Never" }, { imagePullPolicy: "Always" }),
  securityContext: container({ securityContext: { privileged: true } }),
  stdin: container({ stdin: true }),
  stdinOnce: container({ stdin: true, stdinOnce: true }, { stdin: true }),
  tty: container({ tty: true }),
};

/** Fields of containers and of the types in them. */
export const CONTAINER_FIELDS: Readonly<Record<string, Outcomes>> = {
  Container: CONTAINER,
  // One code makes all containers; what is different is tested there.
  EphemeralContainer: { ...CONTAINER, targetContainerName: tested(IN_TIME) },
  ContainerPort: {
    name: tested(PROBES),
    hostPort: container({ ports: [{ containerPort: 80, hostPort: 8_081 }] }),
    containerPort: container({ ports: [{ containerPort: 80, hostPort: 8_082 }] }, { ports: [{ containerPort: 81, hostPort: 8_082 }] }),
    protocol: container(
      { ports: [{ containerPort: 80, hostPort: 8_083 }] },
      { ports: [{ containerPort: 80, hostPort: 8_083, protocol: "UDP" }] },
    ),
    hostIP: container({ ports: [{ containerPort: 80, hostPort: 8_084, hostIP: "127.0.0.1" }] }),
  },
  EnvFromSource: {
    prefix: container({ envFrom: [{ prefix: "P_", configMapRef: { name: "conf" } }] }, { envFrom: [{ configMapRef: { name: "conf" } }] }),
    configMapRef: container({ envFrom: [{ configMapRef: { name: "conf" } }] }),
    secretRef: container({ envFrom: [{ secretRef: { name: "hidden" } }] }),
  },
  ConfigMapEnvSource: {
    name: container({ envFrom: [{ configMapRef: { name: "conf" } }] }),
    optional: container(
      { envFrom: [{ configMapRef: { name: "none", optional: true } }] },
      { envFrom: [{ configMapRef: { name: "none" } }] },
    ),
  },
  SecretEnvSource: {
    name: container({ envFrom: [{ secretRef: { name: "hidden" } }] }),
    optional: container({ envFrom: [{ secretRef: { name: "none", optional: true } }] }, { envFrom: [{ secretRef: { name: "none" } }] }),
  },
  EnvVar: {
    name: container({ env: [{ name: "A", value: "b" }] }, { env: [{ name: "B", value: "b" }] }),
    value: container({ env: [{ name: "A", value: "b" }] }, { env: [{ name: "A", value: "c" }] }),
    valueFrom: container(variable({ fieldRef: { fieldPath: "spec.nodeName" } })),
  },
  EnvVarSource: {
    fieldRef: container(variable({ fieldRef: { fieldPath: "spec.nodeName" } })),
    resourceFieldRef: container(variable({ resourceFieldRef: { resource: "limits.cpu" } })),
    configMapKeyRef: container(variable({ configMapKeyRef: { name: "conf", key: "key" } })),
    secretKeyRef: container(variable({ secretKeyRef: { name: "hidden", key: "key" } })),
    fileKeyRef: tested("test/node/kubelet/config/environment.test.ts"),
  },
  ConfigMapKeySelector: {
    name: container(
      variable({ configMapKeyRef: { name: "none", key: "key" } }),
      variable({ configMapKeyRef: { name: "conf", key: "key" } }),
    ),
    key: container(
      variable({ configMapKeyRef: { name: "conf", key: "other" } }),
      variable({ configMapKeyRef: { name: "conf", key: "key" } }),
    ),
    optional: container(
      variable({ configMapKeyRef: { name: "conf", key: "none", optional: true } }),
      variable({ configMapKeyRef: { name: "conf", key: "none" } }),
    ),
  },
  SecretKeySelector: {
    name: container(variable({ secretKeyRef: { name: "none", key: "key" } }), variable({ secretKeyRef: { name: "hidden", key: "key" } })),
    key: container(variable({ secretKeyRef: { name: "hidden", key: "none" } }), variable({ secretKeyRef: { name: "hidden", key: "key" } })),
    optional: container(
      variable({ secretKeyRef: { name: "hidden", key: "none", optional: true } }),
      variable({ secretKeyRef: { name: "hidden", key: "none" } }),
    ),
  },
  FileKeySelector: {
    volumeName: tested("test/node/kubelet/config/environment.test.ts"),
    path: tested("test/node/kubelet/config/environment.test.ts"),
    key: tested("test/node/kubelet/config/environment.test.ts"),
    optional: tested("test/node/kubelet/config/environment.test.ts"),
  },
  ObjectFieldSelector: {
    apiVersion: elsewhere(API),
    fieldPath: container(variable({ fieldRef: { fieldPath: "spec.nodeName" } }), variable({ fieldRef: { fieldPath: "metadata.name" } })),
  },
  ResourceFieldSelector: {
    containerName: tested("test/node/kubelet/config/files.test.ts"),
    resource: container(
      variable({ resourceFieldRef: { resource: "limits.cpu" } }),
      variable({ resourceFieldRef: { resource: "limits.memory" } }),
    ),
    divisor: container(
      variable({ resourceFieldRef: { resource: "limits.memory", divisor: "1Ki" } }),
      variable({ resourceFieldRef: { resource: "limits.memory" } }),
    ),
  },
  ResourceRequirements: {
    limits: container({ resources: { limits: { memory: "64Mi" } } }),
    requests: container({ resources: { requests: { cpu: "500m" } } }),
    claims: tested("test/node/dra/claim-devices.test.ts"),
  },
  ResourceClaim: { name: tested("test/node/dra/claim-devices.test.ts"), request: elsewhere("src/control-plane/scheduler") },
  ContainerResizePolicy: {
    resourceName: tested("test/node/kubelet/pods/resize.test.ts"),
    restartPolicy: tested("test/node/kubelet/pods/resize.test.ts"),
  },
  ContainerRestartRule: { action: tested(PLAN), exitCodes: tested(PLAN) },
  ContainerRestartRuleOnExitCodes: { operator: tested(PLAN), values: tested(PLAN) },
  VolumeMount: {
    bindMountOptions: DROPPED,
    name: volume({ emptyDir: {} }, { configMap: { name: "conf" } }),
    readOnly: mount({ readOnly: true }),
    recursiveReadOnly: refusedMount({ readOnly: true, recursiveReadOnly: "Enabled" }, "requested recursive read-only mode"),
    mountPath: mount({ mountPath: "/other" }),
    subPath: mount({ subPath: "part" }),
    mountPropagation: mount({ mountPropagation: "HostToContainer" }),
    subPathExpr: mount({ subPathExpr: "$(KUBERNETES_SERVICE_HOST)" }),
  },
  VolumeDevice: { name: tested("test/integration/node-pods.test.ts"), devicePath: tested("test/integration/node-pods.test.ts") },
  Probe: {
    exec: container(probe({})),
    httpGet: tested(PROBES),
    tcpSocket: tested(PROBES),
    grpc: tested(PROBES),
    initialDelaySeconds: tested(PROBER),
    timeoutSeconds: container(probe({ timeoutSeconds: 9 }), probe({})),
    periodSeconds: tested(PROBER),
    successThreshold: tested(PROBER),
    failureThreshold: tested(PROBER),
    terminationGracePeriodSeconds: tested(IN_TIME),
  },
  ExecAction: { command: container(probe({}), { readinessProbe: { exec: { command: ["other"] } } }) },
  HTTPGetAction: {
    protocol: DROPPED,
    path: tested(PROBES),
    port: tested(PROBES),
    host: tested(PROBES),
    scheme: tested(PROBES),
    httpHeaders: tested(PROBES),
  },
  HTTPHeader: { name: tested(PROBES), value: tested(PROBES) },
  TCPSocketAction: { port: tested(PROBES), host: tested(PROBES) },
  GRPCAction: {
    mode: DROPPED,
    port: tested(PROBES),
    service: tested(PROBES),
  },
  Lifecycle: {
    postStart: container({ lifecycle: { postStart: { exec: { command: ["begin"] } } } }),
    preStop: container({ lifecycle: { preStop: { exec: { command: ["end"] } } } }),
    stopSignal: DROPPED,
  },
  LifecycleHandler: {
    exec: container({ lifecycle: { preStop: { exec: { command: ["end"] } } } }),
    httpGet: tested(IN_TIME),
    tcpSocket: ignored("kept for old objects; kubelets fail such a hook"),
    sleep: tested(IN_TIME),
  },
  SleepAction: { seconds: tested(IN_TIME) },
  SecurityContext: {
    capabilities: container({ securityContext: { capabilities: { add: ["NET_ADMIN"] } } }),
    privileged: container({ securityContext: { privileged: true } }),
    seLinuxOptions: container({ securityContext: { seLinuxOptions: { level: "s0:c1" } } }),
    windowsOptions: ignored("kubelets read it on Windows alone"),
    runAsUser: container({ securityContext: { runAsUser: 5 } }),
    runAsGroup: container({ securityContext: { runAsUser: 5, runAsGroup: 5 } }, { securityContext: { runAsUser: 5 } }),
    runAsNonRoot: refused({ containers: [{ name: "c", image: "i", securityContext: { runAsNonRoot: true } }] }, "runAsNonRoot"),
    readOnlyRootFilesystem: container({ securityContext: { readOnlyRootFilesystem: true } }),
    allowPrivilegeEscalation: container({ securityContext: { allowPrivilegeEscalation: false } }),
    procMount: pod(
      { hostUsers: true, containers: [{ name: "c", image: "i", securityContext: { procMount: "Unmasked" } }] },
      { containers: [{ name: "c", image: "i" }] },
    ),
    seccompProfile: container({ securityContext: { seccompProfile: { type: "RuntimeDefault" } } }),
    appArmorProfile: refused(
      { containers: [{ name: "c", image: "i", securityContext: { appArmorProfile: { type: "RuntimeDefault" } } }] },
      "Cannot enforce AppArmor",
    ),
  },
  SELinuxOptions: Object.fromEntries(
    ["user", "role", "type", "level"].map((name) => [name, container({ securityContext: { seLinuxOptions: { [name]: "a" } } })]),
  ),
  Capabilities: {
    add: container({ securityContext: { capabilities: { add: ["NET_ADMIN"] } } }),
    drop: container({ securityContext: { capabilities: { drop: ["ALL"] } } }),
  },
  SeccompProfile: {
    type: container({ securityContext: { seccompProfile: { type: "RuntimeDefault" } } }),
    localhostProfile: container(
      { securityContext: { seccompProfile: { type: "Localhost", localhostProfile: "a.json" } } },
      { securityContext: { seccompProfile: { type: "Localhost", localhostProfile: "b.json" } } },
    ),
  },
  AppArmorProfile: {
    type: tested("test/node/kubelet/config/isolation.test.ts"),
    localhostProfile: tested("test/node/kubelet/config/isolation.test.ts"),
  },
};
