import { describe, expect, test } from "vitest";
import { fitErrorText, podInfo, schedule } from "../../../../src/control-plane/scheduler/cycle/index.ts";
import { clusterOf, node, OPTIONS, pod } from "./kit.ts";

/** Whether a node takes one more pod with volumes, as kube-scheduler's plugin NodeVolumeLimits 1.36 decides. `at`: its function. */
const csi = (driver = "csi.dev", volumeHandle = "") => ({ csi: { driver, volumeHandle } });
const EBS = { awsElasticBlockStore: { volumeID: "aws://a/vol-1" } };
const VOLUMES: Readonly<Record<string, object>> = {
  other: csi("other.dev", "h"),
  nfs: { nfs: { server: "s", path: "/" } },
  ebs: EBS,
  "ebs-by-driver": csi("ebs.csi.aws.com", "vol-1"),
  vsphere: { vsphereVolume: { volumePath: "p" } },
};
const CLASSES: Readonly<Record<string, string>> = {
  fast: "csi.dev",
  "in-tree": "kubernetes.io/aws-ebs",
  old: "kubernetes.io/vsphere-volume",
};
const BOUND = { "pv.kubernetes.io/bind-completed": "yes" };

interface State {
  /** Volumes of pods that run there, and of the new one: of claims by name; CLASS/NAME: not bound yet; an object: in the pod itself. */
  readonly there?: readonly (string | object)[];
  readonly wants?: readonly (string | object)[];
  /** Volumes of VolumeAttachments. */
  readonly attached?: readonly string[];
  readonly limits?: Readonly<Record<string, number | undefined>>;
}
const withVolumes = (name: string, volumes: readonly (string | object)[]) =>
  pod(name, {
    spec: {
      volumes: volumes.map((one, i) =>
        typeof one === "string" ? { name: `v${i}`, persistentVolumeClaim: { claimName: one } } : { name: `v${i}`, ...one },
      ),
    },
  });
function decide({ there = [], wants = ["new"], attached = [], limits = { "csi.dev": 1 } }: State): "fits" | "full" | string {
  const cluster = clusterOf({
    nodes: [node("n")],
    pods: { n: there.map((one, i) => withVolumes(`p${i}`, [one])) },
    objects: {
      claim: (namespace, name) => {
        const [storageClassName, unbound] = name.split("/");
        const spec = unbound === undefined ? { volumeName: name } : { storageClassName, volumeName: "" };
        return { metadata: { name, namespace, annotations: unbound === undefined ? BOUND : {} }, spec } as never;
      },
      volume: (name) => (name === "" ? undefined : ({ metadata: { name }, spec: VOLUMES[name] ?? csi("csi.dev", `h-${name}`) } as never)),
      storageClass: (name) =>
        (CLASSES[name] && { metadata: { name }, provisioner: CLASSES[name], volumeBindingMode: "WaitForFirstConsumer" }) as never,
      csiNode: () => {
        const drivers = Object.entries(limits).map(([name, count]) => ({ name, ...(count !== undefined && { allocatable: { count } }) }));
        return { metadata: { name: "n" }, spec: { drivers } } as never;
      },
      attachments: () =>
        attached.map((persistentVolumeName) => ({ spec: { attacher: "csi.dev", nodeName: "n", source: { persistentVolumeName } } })),
    },
  });
  const outcome = schedule(podInfo(withVolumes("new", wants)), cluster, OPTIONS);
  if (outcome.kind === "fits") return "fits";
  const why = outcome.kind === "noNodes" ? "" : fitErrorText(outcome.diagnosis);
  return why.includes("node(s) exceed max volume count") ? "full" : why;
}
const EBS_LIMIT = { limits: { "ebs.csi.aws.com": 1 } };

const DECISIONS: readonly { readonly at: string; readonly state: string; readonly given: State; readonly decision: string }[] = [
  { at: "Filter", state: "nothing is there", given: {}, decision: "fits" },
  { at: "Filter", state: "a pod's volume is there", given: { there: ["a"] }, decision: "full" },
  { at: "Filter", state: "two pods use one volume", given: { there: ["a", "a"], limits: { "csi.dev": 2 } }, decision: "fits" },
  {
    at: "Filter",
    state: "another pod has the same volume, also where the node has more than its limit",
    given: { there: ["new", "a"] },
    decision: "fits",
  },
  { at: "Filter", state: "the pod has two new volumes", given: { wants: ["new", "b"] }, decision: "full" },
  { at: "Filter", state: "volumes of another driver are there", given: { there: ["other"] }, decision: "fits" },
  { at: "getVolumeLimits", state: "the driver has no limit", given: { there: ["a"], limits: { "csi.dev": undefined } }, decision: "fits" },
  { at: "getVolumeLimits", state: "only another driver has one", given: { there: ["a"], limits: { "other.dev": 1 } }, decision: "fits" },
  { at: "getNodeVolumeAttachmentInfo", state: "a volume is still attached that no pod uses", given: { attached: ["a"] }, decision: "full" },
  { at: "getNodeVolumeAttachmentInfo", state: "no driver's volume is attached", given: { attached: ["nfs"] }, decision: "fits" },
  {
    // kube-scheduler counts this one twice, and the pod waits until its volume was taken from the node and can be attached again.
    at: "ours",
    state: "the pod's own volume is still attached",
    given: { attached: ["new"] },
    decision: "fits",
  },
  { at: "getCSIDriverInfoFromSC", state: "a claim there waits for its volume", given: { there: ["fast/a"] }, decision: "full" },
  { at: "getCSIDriverInfoFromSC", state: "its class does not exist", given: { there: ["gone/a"] }, decision: "fits" },
  {
    at: "getCSIDriverInfoFromSC",
    state: "its class names a plugin that a driver took over",
    given: { there: ["in-tree/a"], wants: ["ebs"], ...EBS_LIMIT },
    decision: "full",
  },
  {
    at: "isCSIMigrationOn",
    state: "its class names one whose volumes do not count",
    given: { there: ["old/a", "vsphere"], wants: ["old/b"], limits: { "csi.vsphere.vmware.com": 1 } },
    decision: "fits",
  },
  { at: "getCSIDriverInfo", state: "the volume is no driver's", given: { there: ["a"], wants: ["nfs"] }, decision: "fits" },
  {
    at: "getCSIDriverInfo",
    state: "one disk is named by its plugin and by its driver",
    given: { there: ["ebs"], wants: ["ebs-by-driver"], ...EBS_LIMIT },
    decision: "fits",
  },
  {
    at: "checkAttachableInlineVolume",
    state: "a pod names a disk itself",
    given: { there: [{ awsElasticBlockStore: { volumeID: "vol-2" } }], wants: ["ebs"], ...EBS_LIMIT },
    decision: "full",
  },
  {
    at: "checkAttachableInlineVolume",
    state: "a pod has an inline volume of a driver",
    given: { there: ["a"], wants: [{ csi: { driver: "csi.dev" } }] },
    decision: "fits",
  },
];

describe("a node with a limit", () => {
  test.each(DECISIONS)("$at: $state: $decision", ({ given, decision }) => expect(decide(given)).toBe(decision));
});
