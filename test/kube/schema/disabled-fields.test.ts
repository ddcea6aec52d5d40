import { expect, test } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { type JsonObject, LATEST_RELEASE, PREVIOUS_RELEASE } from "../../../src/kube/meta/index.ts";
import { dropDisabledFields, kindSchema, listDisabledFields } from "../../../src/kube/schema/index.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";

const kindOf = (name: string) => assertDefined(kindSchema(RESOURCES[name as keyof typeof RESOURCES]), name);
const inPodSpec = (path: string) =>
  [
    ...["containers", "initContainers", "ephemeralContainers"].map((list) => `${list}.*.lifecycle.stopSignal`),
    "schedulingGroup",
    "volumes.*.projected.sources.*.clusterTrustBundle",
    "volumes.*.projected.sources.*.podCertificate",
  ].map((field) => `${path}.${field}`);
const IN_TEMPLATE = inPodSpec("spec.template.spec");

/** These are the fields that the strategies of Kubernetes drop while all gates have their defaults. */
const DROPPED: Record<string, readonly string[]> = {
  pods: [
    ...inPodSpec("spec"),
    "status.nodeAllocatableResourceClaimStatuses",
    ...["container", "initContainer", "ephemeralContainer"].map((list) => `status.${list}Statuses.*.volumeMounts.*.volumeStatus`),
  ],
  podTemplates: inPodSpec("template.spec"),
  replicationControllers: IN_TEMPLATE,
  daemonSets: IN_TEMPLATE,
  deployments: IN_TEMPLATE,
  replicaSets: IN_TEMPLATE,
  statefulSets: [...IN_TEMPLATE, "spec.updateStrategy.rollingUpdate.maxUnavailable"],
  jobs: IN_TEMPLATE,
  cronJobs: inPodSpec("spec.jobTemplate.spec.template.spec"),
  csiDrivers: ["spec.preventPodSchedulingIfMissing"],
  leases: ["spec.preferredHolder", "spec.strategy"],
  resourceSlices: [
    "spec.devices.*.nodeAllocatableResourceMappings",
    ...["bools", "ints", "strings", "versions"].map((field) => `spec.devices.*.attributes.*.${field}`),
  ],
};

test("each kind loses the fields that it loses in Kubernetes", () => {
  for (const name of Object.keys(RESOURCES)) {
    const paths = listDisabledFields(kindOf(name)).map(({ path }) => path.join("."));
    expect(paths.toSorted(), name).toEqual((DROPPED[name] ?? []).toSorted());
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
  dropDisabledFields(kindOf(name), object, storedSpec && { spec: storedSpec });
  expect(object.spec).toEqual(expected);
});
