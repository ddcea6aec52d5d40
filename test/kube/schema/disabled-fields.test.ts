import { expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type JsonObject, LATEST_RELEASE, PREVIOUS_RELEASE } from "../../../src/kube/meta/index.ts";
import { dropDisabledFields, kindInRelease, kindSchema, listDisabledFields } from "../../../src/kube/schema/index.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";

const kindOf = (name: string) => assertDefined(kindSchema(RESOURCES[name as keyof typeof RESOURCES]), name);
const under = (path: string, fields: readonly string[]) => fields.map((field) => `${path}.${field}`);
const SOURCES = "volumes.*.projected.sources.*";
const PROBES = ["livenessProbe", "readinessProbe", "startupProbe"];
const IN_CONTAINER = [
  "lifecycle.stopSignal",
  "volumeMounts.*.bindMountOptions",
  ...PROBES.map((probe) => `${probe}.grpc.mode`),
  ...[...PROBES, "lifecycle.postStart", "lifecycle.preStop"].map((handler) => `${handler}.httpGet.protocol`),
];
const IN_POD_SPEC = [
  ...["containers", "initContainers", "ephemeralContainers"].flatMap((list) => under(`${list}.*`, IN_CONTAINER)),
  ...["secret", "configMap", "downwardAPI"].flatMap((source) => [
    ...under(`volumes.*.${source}`, ["defaultUser", "items.*.user"]),
    `${SOURCES}.${source}.items.*.user`,
  ]),
  `${SOURCES}.serviceAccountToken.user`,
  "volumes.*.projected.defaultUser",
  "volumes.*.emptyDir.mode",
  "evictionResponders",
  "schedulingGroup",
];
const DERIVED_ATTRIBUTES = under("devices.requests.*", ["exactly.derivedAttributes", "firstAvailable.*.derivedAttributes"]);
const POD_SPECS: Record<string, string> = {
  pods: "spec",
  podTemplates: "template.spec",
  cronJobs: "spec.jobTemplate.spec.template.spec",
  ...Object.fromEntries(
    ["replicationControllers", "daemonSets", "deployments", "replicaSets", "statefulSets", "jobs"].map((name) => [
      name,
      "spec.template.spec",
    ]),
  ),
};

/** The strategies of Kubernetes drop these fields in both releases, besides those of a pod's spec. */
const DROPPED: Record<string, readonly string[]> = {
  pods: [
    "status.nodeAllocatableResourceClaimStatuses",
    "status.volumeHealth",
    ...["container", "initContainer", "ephemeralContainer"].map((list) => `status.${list}Statuses.*.volumeMounts.*.volumeStatus`),
  ],
  nodes: ["spec.podPreemptionPolicy"],
  persistentVolumeClaims: ["status.healthStatus"],
  // Kubernetes stores this one, although nothing reads the status of a template.
  statefulSets: ["spec.volumeClaimTemplates.*.status.healthStatus"],
  jobs: ["spec.scheduling"],
  cronJobs: ["spec.jobTemplate.spec.scheduling"],
  csiNodes: ["status.storageHealth"],
  leases: ["spec.preferredHolder", "spec.strategy"],
  resourceClaims: [...under("spec", DERIVED_ATTRIBUTES), "status.allocation.devices.results.*.skipNodeOperations"],
  resourceClaimTemplates: under("spec.spec", DERIVED_ATTRIBUTES),
  resourceSlices: [
    ...under("spec", ["partitionTypeAttribute", "skipNodeOperations"]),
    ...under("spec.devices.*", ["nodeAllocatableResources", "consumesCounters.*.compatibilityGroups"]),
    ...under("spec.devices.*.attributes.*", ["bools", "ints", "strings", "versions"]),
  ],
};
/** A master of the previous release would lose these too, so a cluster that serves that release must not store them. */
const DROPPED_BY_PREVIOUS: Record<string, readonly string[]> = {
  nodes: ["status.nodeInfo.runningInUserNamespace"],
  statefulSets: ["spec.updateStrategy.rollingUpdate.maxUnavailable"],
  horizontalPodAutoscalers: ["status.conditions.*.observedGeneration"],
  csiDrivers: ["spec.preventPodSchedulingIfMissing"],
};
const PROJECTIONS = under(SOURCES, ["clusterTrustBundle", "podCertificate"]);

test.each([
  { release: LATEST_RELEASE, inPodSpec: PROJECTIONS.map((source) => `${source}.user`), more: {} },
  { release: PREVIOUS_RELEASE, inPodSpec: PROJECTIONS, more: DROPPED_BY_PREVIOUS },
])("each kind loses the fields that it loses in Kubernetes $release.name", ({ release, inPodSpec, more }) => {
  for (const name of Object.keys(RESOURCES)) {
    const paths = listDisabledFields(kindInRelease(kindOf(name), release)).map(({ path }) => path.join("."));
    const podSpec = POD_SPECS[name];
    const expected = [...(DROPPED[name] ?? []), ...(more[name] ?? []), ...(podSpec ? under(podSpec, [...IN_POD_SPEC, ...inPodSpec]) : [])];
    expect(paths.toSorted(), name).toEqual(expected.toSorted());
  }
});

test("a gate has the default of the served release", () => {
  // WatchList was on in 1.32, off in 1.33, and is on again since 1.34.
  const gates = ["WatchList", "KMSv1", "HPAScaleToZero", "HPAGeneration"] as const;
  expect(gates.map(LATEST_RELEASE.isOn)).toEqual([true, false, true, true]);
  expect(gates.map(PREVIOUS_RELEASE.isOn)).toEqual([true, false, false, false]);
});

const preStop = { sleep: { seconds: 1 } };
const lifecycles = (...values: (JsonObject | null)[]) => ({ containers: values.map((lifecycle) => (lifecycle ? { lifecycle } : {})) });
const attributes = (values: JsonObject) => ({ devices: [{ attributes: values }] });
const SIGNAL = { stopSignal: "SIGINT" };
const ELECTION = { strategy: "OldestEmulationVersion", preferredHolder: "a" };

test.each<[string, string, JsonObject, JsonObject | undefined, JsonObject]>([
  ["an emptied lifecycle goes", "pods", lifecycles(SIGNAL, { ...SIGNAL, preStop }, {}), undefined, lifecycles(null, { preStop }, {})],
  ["a feature in use stays everywhere", "pods", lifecycles(SIGNAL), { initContainers: [{ lifecycle: SIGNAL }] }, lifecycles(SIGNAL)],
  ["another feature in use does not help", "pods", lifecycles(SIGNAL), { schedulingGroup: {} }, lifecycles(null)],
  ["values of a map", "resourceSlices", attributes({ a: { ints: [1] }, b: { int: 1 } }), {}, attributes({ a: {}, b: { int: 1 } })],
  [
    "a gate's fields stay together",
    "resourceSlices",
    attributes({ a: { ints: [1] } }),
    attributes({ b: { bools: [true] } }),
    attributes({ a: { ints: [1] } }),
  ],
  ["a Lease's fields stay one by one", "leases", ELECTION, { strategy: "x" }, { strategy: ELECTION.strategy }],
  ["false is a value", "csiDrivers", { preventPodSchedulingIfMissing: false }, {}, {}],
])("%s", (_, name, spec, storedSpec, expected) => {
  const object = { spec: structuredClone(spec) };
  dropDisabledFields(kindInRelease(kindOf(name), PREVIOUS_RELEASE), object, storedSpec && { spec: storedSpec });
  expect(object.spec).toEqual(expected);
});
