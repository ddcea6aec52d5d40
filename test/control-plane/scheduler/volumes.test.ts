import { describe, expect, test } from "vitest";
import {
  type BeforeBinding,
  type BindingProgress,
  checkBinding,
  podInfo,
  schedule,
} from "../../../src/control-plane/scheduler/cycle/index.ts";
import type { PersistentVolume, PersistentVolumeClaim } from "../../../src/kube/api/index.ts";
import type { KubeObject } from "../../../src/kube/meta/index.ts";
import { stored } from "../../kit/stored.ts";
import { clusterOf, node, OPTIONS, pod } from "./cycle/kit.ts";

const HOST = "kubernetes.io/hostname";
const nodes = ["n1", "n2"].map((name) => node(name, { labels: { [HOST]: name } }));
const on = (host: string) => ({
  required: { nodeSelectorTerms: [{ matchExpressions: [{ key: HOST, operator: "In", values: [host] }] }] },
});
interface VolumeShape {
  readonly size?: string;
  readonly claimRef?: object;
  readonly attributes?: string;
}
const volume = (name: string, host: string, { size = "1Gi", claimRef, attributes }: VolumeShape = {}): PersistentVolume =>
  stored<PersistentVolume>({
    metadata: { name, uid: `u-${name}`, resourceVersion: "1" },
    spec: {
      capacity: { storage: size },
      accessModes: ["ReadWriteOnce"],
      storageClassName: "local",
      nodeAffinity: on(host),
      ...(claimRef && { claimRef }),
      ...(attributes && { volumeAttributesClassName: attributes }),
    },
    status: { phase: "Available" },
  } as never);
const claim = (name: string, spec: object = {}, annotations: Record<string, string> = {}): PersistentVolumeClaim =>
  stored<PersistentVolumeClaim>({
    metadata: { name, namespace: "default", uid: `u-${name}`, resourceVersion: "1", annotations },
    spec: { accessModes: ["ReadWriteOnce"], storageClassName: "local", resources: { requests: { storage: "1Gi" } }, ...spec },
  } as never);
const refOf = (name: string, uid?: string) => ({ namespace: "default", name, ...(uid && { uid }) });

/** The node and the volumes that a pod with these claims gets; undefined: none. */
function choose(claims: readonly PersistentVolumeClaim[], volumes: readonly PersistentVolume[]) {
  const cluster = clusterOf({
    nodes,
    objects: {
      claim: (_, name) => claims.find((c) => c.metadata.name === name) as unknown as KubeObject,
      volumes: () => volumes as unknown as KubeObject[],
      storageClass: () =>
        ({ metadata: { name: "local" }, provisioner: "kubernetes.io/no-provisioner", volumeBindingMode: "WaitForFirstConsumer" }) as never,
    },
  });
  const wanted = podInfo(
    pod("p", { spec: { volumes: claims.map((c, i) => ({ name: `v${i}`, persistentVolumeClaim: { claimName: c.metadata.name } })) } }),
  );
  const outcome = schedule(wanted, cluster, OPTIONS);
  if (outcome.kind !== "fits") return undefined;
  return { node: outcome.node, volumes: outcome.before.map((step) => (step.kind === "bindVolume" ? step.volume : step.kind)) };
}

describe("a pod whose claims wait for it gets", () => {
  const CASES = [
    {
      name: "the volume reserved for its claim, not a smaller free one",
      claims: [claim("a")],
      volumes: [volume("free", "n1"), volume("kept", "n2", { size: "9Gi", claimRef: refOf("a") })],
      chosen: { node: "n2", volumes: ["kept"] },
    },
    {
      name: "the one with its claim's uid, of several that have its name",
      claims: [claim("a")],
      volumes: [volume("named", "n1", { claimRef: refOf("a") }), volume("chosen", "n2", { claimRef: refOf("a", "u-a") })],
      chosen: { node: "n2", volumes: ["chosen"] },
    },
    {
      name: "none that another claim has",
      claims: [claim("a")],
      volumes: [volume("v", "n1", { claimRef: refOf("b", "u-b") }), volume("w", "n1", { claimRef: refOf("a", "an-older-one") })],
      chosen: undefined,
    },
    {
      name: "none of another attributes class",
      claims: [claim("a")],
      volumes: [volume("v", "n1", { attributes: "gold" }), volume("w", "n2")],
      chosen: { node: "n2", volumes: ["w"] },
    },
    {
      name: "two volumes on one node, the small one for the small claim, however they are ordered",
      claims: [claim("big", { resources: { requests: { storage: "5Gi" } } }), claim("small")],
      volumes: [volume("v5", "n1", { size: "5Gi" }), volume("v1", "n1"), volume("w", "n2", { size: "9Gi" })],
      chosen: { node: "n1", volumes: ["v1", "v5"] },
    },
  ];
  for (const { name, claims, volumes, chosen } of CASES) test(name, () => expect(choose(claims, volumes)).toEqual(chosen));
});

describe("while a pod waits for its volumes", () => {
  const BOUND = { "pv.kubernetes.io/bind-completed": "yes" };
  const SELECTED = { "volume.kubernetes.io/selected-node": "n1" };
  const bind: BeforeBinding = { kind: "bindVolume", volume: "v", namespace: "default", claim: "a" };
  const provision: BeforeBinding = { kind: "provision", node: "n1", namespace: "default", claim: "a" };
  const mine = volume("v", "n1", { claimRef: refOf("a", "u-a") });
  const failed = (why: string): BindingProgress => ({ kind: "failed", why });
  interface Case {
    readonly name: string;
    readonly step: BeforeBinding;
    readonly claim?: PersistentVolumeClaim;
    readonly volume?: PersistentVolume;
    readonly underWay?: true;
    readonly progress: BindingProgress;
  }
  const CASES: readonly Case[] = [
    { name: "both sides are bound", step: bind, claim: claim("a", { volumeName: "v" }, BOUND), volume: mine, progress: { kind: "bound" } },
    { name: "the claim is not bound yet", step: bind, claim: claim("a"), volume: mine, progress: { kind: "waits" } },
    {
      name: "a write is not shown yet",
      step: bind,
      claim: claim("a"),
      volume: volume("v", "n1"),
      underWay: true,
      progress: { kind: "waits" },
    },
    {
      name: "the claim is gone",
      step: bind,
      volume: mine,
      progress: failed('failed to check binding: persistentvolumeclaims "default/a" not found'),
    },
    {
      name: "the volume is gone",
      step: bind,
      claim: claim("a"),
      progress: failed('failed to check binding: persistentvolumes "v" not found'),
    },
    {
      name: "the volume came free again",
      step: bind,
      claim: claim("a"),
      volume: volume("v", "n1"),
      progress: failed('ClaimRef got reset for pv "v"'),
    },
    {
      name: "another claim has the volume",
      step: bind,
      claim: claim("a"),
      volume: volume("v", "n1", { claimRef: refOf("b", "u-b") }),
      progress: failed('pv "v" was bound to another claim'),
    },
    {
      name: "the claim has another volume",
      step: bind,
      claim: claim("a", { volumeName: "w" }, BOUND),
      volume: mine,
      progress: failed('PVC "a" was bound to another volume'),
    },
    {
      name: "the node lost the volume's label",
      step: bind,
      claim: claim("a"),
      volume: volume("v", "n2", { claimRef: refOf("a", "u-a") }),
      progress: failed('pv "v" node affinity doesn\'t match node "n1": no matching NodeSelectorTerms'),
    },
    { name: "a volume is being made", step: provision, claim: claim("a", {}, SELECTED), progress: { kind: "waits" } },
    { name: "the provisioner gave up", step: provision, claim: claim("a"), progress: failed('provisioning failed for PVC "a"') },
    {
      name: "the new volume is not shown yet",
      step: provision,
      claim: claim("a", { volumeName: "v" }, { ...SELECTED, ...BOUND }),
      progress: { kind: "waits" },
    },
    {
      name: "a volume was made elsewhere",
      step: provision,
      claim: claim("a", { volumeName: "v" }, { ...SELECTED, ...BOUND }),
      volume: volume("v", "n2"),
      progress: failed('pv "v" node affinity doesn\'t match node "n1": no matching NodeSelectorTerms'),
    },
    {
      name: "a volume was made and bound",
      step: provision,
      claim: claim("a", { volumeName: "v" }, { ...SELECTED, ...BOUND }),
      volume: mine,
      progress: { kind: "bound" },
    },
  ];
  const [n1] = clusterOf({ nodes }).nodes;
  for (const { name, step, claim: shown, volume: found, underWay, progress } of CASES)
    test(`${step.kind}: ${name}`, () => {
      const view = { volume: () => found, claim: () => shown, isUnderWay: () => underWay === true };
      expect(n1?.name).toBe("n1");
      expect(n1 && checkBinding(step, n1, view)).toEqual(progress);
    });
});
