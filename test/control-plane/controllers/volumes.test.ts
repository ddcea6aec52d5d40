import { describe, expect, test } from "vitest";
import {
  type Around,
  boundClaim,
  claimStatus,
  planClaim,
  planVolume,
} from "../../../src/control-plane/controllers/persistentvolume/plan.ts";
import { plan as planProtection, VOLUME_FINALIZER } from "../../../src/control-plane/controllers/volumeprotection/plan.ts";
import type { Draft, PersistentVolume, PersistentVolumeClaim, StorageClass } from "../../../src/kube/api/index.ts";
import { bestVolume, boundVolume, unboundVolume } from "../../../src/kube/volumes/index.ts";
import { stored } from "../../kit/stored.ts";

const metadata = (name: string, more: object = {}) => ({
  name,
  uid: `u-${name}`,
  resourceVersion: "1",
  creationTimestamp: "2026-01-01T00:00:00Z",
  ...more,
});
function volume(name: string, storage = "5Gi", spec: Draft<PersistentVolume["spec"]> = {}, more: object = {}): PersistentVolume {
  const whole = { capacity: { storage }, accessModes: ["ReadWriteOnce"], storageClassName: "c", ...spec } as const;
  return stored<PersistentVolume>({
    apiVersion: "v1",
    kind: "PersistentVolume",
    metadata: metadata(name, more),
    spec: whole,
    status: { phase: "Available" },
  });
}
function claim(spec: Draft<PersistentVolumeClaim["spec"]> = {}, more: object = {}): PersistentVolumeClaim {
  const whole = { accessModes: ["ReadWriteOnce"], storageClassName: "c", resources: { requests: { storage: "2Gi" } }, ...spec } as const;
  return stored<PersistentVolumeClaim>({
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    metadata: metadata("q", { namespace: "n", ...more }),
    spec: whole,
  });
}
const classNamed = (provisioner: string, volumeBindingMode: StorageClass["volumeBindingMode"] = "Immediate"): StorageClass =>
  stored<StorageClass>({
    apiVersion: "storage.k8s.io/v1",
    kind: "StorageClass",
    metadata: metadata("c"),
    provisioner,
    volumeBindingMode,
  });
const around = (volumes: readonly PersistentVolume[], more: Partial<Around> = {}): Around => ({
  volumes,
  volume: (name) => volumes.find((v) => v.metadata.name === name),
  storageClass: () => undefined,
  defaultClass: () => undefined,
  waitingPods: () => [],
  ...more,
});
const REF = { namespace: "n", name: "q" };
const TRIALS = "/tmp";
const WHOLE = { annotations: { "pv.kubernetes.io/bind-completed": "yes" } };

describe("the volume for a claim", () => {
  const CASES: readonly { readonly name: string; readonly volumes: readonly PersistentVolume[]; readonly found: string | undefined }[] = [
    {
      name: "is the smallest that is large enough",
      volumes: [volume("big", "20Gi"), volume("small", "1Gi"), volume("mid", "5Gi")],
      found: "mid",
    },
    { name: "is of the same class", volumes: [volume("a", "5Gi", { storageClassName: "d" })], found: undefined },
    {
      name: "has its access modes, and no more than need be",
      volumes: [volume("many", "2Gi", { accessModes: ["ReadWriteOnce", "ReadOnlyMany"] }), volume("one")],
      found: "one",
    },
    {
      name: "is the one kept for it, of whatever class",
      volumes: [volume("one"), volume("kept", "9Gi", { claimRef: REF, storageClassName: "" })],
      found: "kept",
    },
    { name: "is not another's", volumes: [volume("a", "5Gi", { claimRef: { ...REF, name: "other" } })], found: undefined },
    { name: "is not one that goes", volumes: [volume("a", "5Gi", {}, { deletionTimestamp: "2026-01-01T00:00:00Z" })], found: undefined },
    { name: "is of the same mode", volumes: [volume("a", "5Gi", { volumeMode: "Block" })], found: undefined },
  ];
  for (const { name, volumes, found } of CASES) test(name, () => expect(bestVolume(volumes, claim(), false)?.metadata.name).toBe(found));
  test("that waits for a pod is the one kept for it alone", () => {
    expect(bestVolume([volume("a")], claim(), true)).toBeUndefined();
    expect(bestVolume([volume("a", "5Gi", { claimRef: REF })], claim(), true)?.metadata.name).toBe("a");
  });
});

describe("a claim that finds nothing", () => {
  const CASES: readonly { readonly name: string; readonly claim: PersistentVolumeClaim; readonly around: Around; readonly says: string }[] =
    [
      {
        name: "without a class",
        claim: claim({ storageClassName: "" }),
        around: around([]),
        says: "no persistent volumes available for this claim and no storage class is set",
      },
      { name: "of a class that is not there", claim: claim(), around: around([]), says: 'storageclass.storage.k8s.io "c" not found' },
      {
        name: "of a class made by hand",
        claim: claim(),
        around: around([], { storageClass: () => classNamed("kubernetes.io/no-provisioner") }),
        says: "no volume plugin matched name: kubernetes.io/no-provisioner",
      },
      {
        name: "that waits for its first pod",
        claim: claim(),
        around: around([], { storageClass: () => classNamed("x", "WaitForFirstConsumer") }),
        says: "waiting for first consumer to be created before binding",
      },
      {
        name: "whose pods wait too",
        claim: claim(),
        around: around([], { storageClass: () => classNamed("x", "WaitForFirstConsumer"), waitingPods: () => ["a", "b"] }),
        says: "waiting for pods a,b to be scheduled",
      },
      {
        name: "by a name that is taken",
        claim: claim({ volumeName: "a" }),
        around: around([volume("a", "5Gi", { claimRef: { ...REF, name: "other" } })]),
        says: 'volume "a" already bound to a different claim.',
      },
      {
        name: "by the name of one that is too small",
        claim: claim({ volumeName: "a" }),
        around: around([volume("a", "1Gi")]),
        says: 'Cannot bind to requested volume "a": requested PV is too small',
      },
      {
        name: "again, after it was bound",
        claim: claim({ volumeName: "a" }, WHOLE),
        around: around([]),
        says: "Bound claim has lost its PersistentVolume. Data on the volume is lost!",
      },
    ];
  for (const { name, claim: asked, around: seen, says } of CASES)
    test(`${name} says so`, () => expect(planClaim(asked, seen)).toMatchObject({ event: { message: says } }));
  test("is given the default class, or to whoever provisions its own", () => {
    const { storageClassName: _, ...spec } = claim().spec;
    expect(planClaim({ ...claim(), spec }, around([], { defaultClass: () => "d" }))).toEqual({ kind: "class", name: "d" });
    const old = around([], { storageClass: () => classNamed("kubernetes.io/aws-ebs") });
    expect(planClaim(claim(), old)).toEqual({ kind: "provision", provisioner: "ebs.csi.aws.com" });
  });
});

describe("binding", () => {
  test("names each to the other, and marks who did", () => {
    const taken = boundVolume(volume("a"), claim());
    expect(taken?.spec.claimRef).toMatchObject({ ...REF, kind: "PersistentVolumeClaim", uid: "u-q" });
    expect(taken?.metadata.annotations).toEqual({ "pv.kubernetes.io/bound-by-controller": "yes" });
    expect(boundVolume(taken as PersistentVolume, claim())).toBeUndefined();
    const settled = boundClaim(claim(), taken as PersistentVolume);
    expect(settled?.spec.volumeName).toBe("a");
    expect(Object.keys(settled?.metadata.annotations ?? {})).toHaveLength(2);
    expect(boundClaim(settled as PersistentVolumeClaim, taken as PersistentVolume)).toBeUndefined();
    expect(claimStatus(claim(), "Bound", volume("a"))).toEqual({
      phase: "Bound",
      accessModes: ["ReadWriteOnce"],
      capacity: { storage: "5Gi" },
    });
  });
  test("leaves what a person kept theirs when it comes free", () => {
    const kept = boundVolume(volume("a", "5Gi", { claimRef: REF }), claim()) as PersistentVolume;
    expect(kept.metadata.annotations).toBeUndefined();
    expect(unboundVolume(kept).spec.claimRef).not.toHaveProperty("uid");
    expect(unboundVolume(boundVolume(volume("a"), claim()) as PersistentVolume).spec).not.toHaveProperty("claimRef");
  });
});

/** Kubernetes' syncUnboundClaim and syncBoundClaim, branch by branch. */
describe("a claim, by what it and the volumes say of each other", () => {
  const mine = { ...REF, uid: "u-q" };
  const others = { ...REF, name: "other", uid: "u-other" };
  const earlier = { ...REF, uid: "an-earlier-claim" };
  const pending = { kind: "phase", phase: "Pending" };
  const lost = (reason: string) => ({ kind: "phase", phase: "Lost", event: { type: "Warning", reason } });
  const bind = (name: string) => ({ kind: "bind", volume: { metadata: { name } } });
  interface Case {
    readonly name: string;
    readonly claim: PersistentVolumeClaim;
    readonly volumes: readonly PersistentVolume[];
    readonly action: object;
  }
  const CASES: readonly Case[] = [
    { name: "wants any, one is free", claim: claim(), volumes: [volume("a")], action: bind("a") },
    {
      name: "wants any, one was chosen for it",
      claim: claim(),
      volumes: [volume("f"), volume("a", "9Gi", { claimRef: mine })],
      action: bind("a"),
    },
    {
      name: "wants any, others have all",
      claim: claim({ storageClassName: "" }),
      volumes: [volume("a", "5Gi", { claimRef: others })],
      action: pending,
    },
    { name: "wants one that is not there", claim: claim({ volumeName: "a" }), volumes: [], action: pending },
    { name: "wants one that is free", claim: claim({ volumeName: "a" }), volumes: [volume("a")], action: bind("a") },
    {
      name: "wants one that has it",
      claim: claim({ volumeName: "a" }),
      volumes: [volume("a", "5Gi", { claimRef: mine })],
      action: bind("a"),
    },
    {
      name: "wants one that another has",
      claim: claim({ volumeName: "a" }),
      volumes: [volume("a", "5Gi", { claimRef: others })],
      action: pending,
    },
    {
      name: "wants one of its namesake",
      claim: claim({ volumeName: "a" }),
      volumes: [volume("a", "5Gi", { claimRef: earlier })],
      action: pending,
    },
    { name: "was bound, names none now", claim: claim({}, WHOLE), volumes: [], action: lost("ClaimLost") },
    { name: "was bound, volume gone", claim: claim({ volumeName: "a" }, WHOLE), volumes: [], action: lost("ClaimLost") },
    { name: "was bound, volume came free", claim: claim({ volumeName: "a" }, WHOLE), volumes: [volume("a")], action: bind("a") },
    { name: "is bound", claim: claim({ volumeName: "a" }, WHOLE), volumes: [volume("a", "5Gi", { claimRef: mine })], action: bind("a") },
    {
      name: "was bound, another has the volume",
      claim: claim({ volumeName: "a" }, WHOLE),
      volumes: [volume("a", "5Gi", { claimRef: others })],
      action: lost("ClaimMisbound"),
    },
    {
      name: "was bound, an earlier claim of its name has the volume",
      claim: claim({ volumeName: "a" }, WHOLE),
      volumes: [volume("a", "5Gi", { claimRef: earlier })],
      action: lost("ClaimMisbound"),
    },
  ];
  for (const { name, claim: asked, volumes, action } of CASES)
    test(name, () => expect(planClaim(asked, around(volumes))).toMatchObject(action));
});

/** Kubernetes' syncVolume, branch by branch. */
describe("a volume, by what it and its claim say of each other", () => {
  const made = { annotations: { "pv.kubernetes.io/provisioned-by": "x" } };
  const ref = { ...REF, uid: "u-q" };
  interface Case {
    readonly name: string;
    readonly volume: PersistentVolume;
    readonly claim?: PersistentVolumeClaim;
    readonly action: object;
  }
  const CASES: readonly Case[] = [
    { name: "no claim", volume: volume("a"), action: { kind: "phase", phase: "Available" } },
    {
      name: "reserved by name",
      volume: volume("a", "5Gi", { claimRef: REF }),
      claim: claim(),
      action: { kind: "phase", phase: "Available" },
    },
    { name: "its claim is gone", volume: volume("a", "5Gi", { claimRef: ref }), action: { kind: "phase", phase: "Released" } },
    { name: "its claim names none yet", volume: volume("a", "5Gi", { claimRef: ref }), claim: claim(), action: { kind: "claim" } },
    {
      name: "its claim names none, and wants another mode",
      volume: volume("a", "5Gi", { claimRef: ref, volumeMode: "Block" }),
      claim: claim(),
      action: { kind: "mismatch" },
    },
    {
      name: "its claim names it",
      volume: volume("a", "5Gi", { claimRef: ref }),
      claim: claim({ volumeName: "a" }),
      action: { kind: "phase", phase: "Bound" },
    },
    {
      name: "its claim has another",
      volume: volume("a", "5Gi", { claimRef: ref }),
      claim: claim({ volumeName: "b" }),
      action: { kind: "unbind" },
    },
    {
      name: "its claim has another, and it was made for that claim",
      volume: volume("a", "5Gi", { claimRef: ref, persistentVolumeReclaimPolicy: "Delete" }, made),
      claim: claim({ volumeName: "b" }),
      action: { kind: "phase", phase: "Released" },
    },
  ];
  for (const { name, volume: of, claim: its, action } of CASES) test(name, () => expect(planVolume(of, its)).toMatchObject(action));
});

describe("a volume whose claim is gone", () => {
  const released = (spec: Draft<PersistentVolume["spec"]>): PersistentVolume =>
    stored<PersistentVolume>({
      ...volume("a", "5Gi", { claimRef: { ...REF, uid: "u-q" }, ...spec }),
      status: { phase: "Released" },
    });
  const CASES: readonly { readonly name: string; readonly spec: Draft<PersistentVolume["spec"]>; readonly action: object | undefined }[] = [
    { name: "is kept", spec: { persistentVolumeReclaimPolicy: "Retain" }, action: undefined },
    { name: "is another's to delete when it has a driver", spec: { persistentVolumeReclaimPolicy: "Delete", csi: {} }, action: undefined },
    {
      name: "goes when it was a trial",
      spec: { persistentVolumeReclaimPolicy: "Delete", hostPath: { path: `${TRIALS}/x` } },
      action: { kind: "delete" },
    },
    {
      name: "has failed when nobody can delete it",
      spec: { persistentVolumeReclaimPolicy: "Delete", hostPath: { path: "/t" } },
      action: { phase: "Failed", message: `host_path deleter only supports ${TRIALS}/.+ but received provided /t` },
    },
  ];
  for (const { name, spec, action } of CASES)
    test(name, () => {
      const planned = planVolume(released(spec), undefined);
      if (action === undefined) expect(planned).toBeUndefined();
      else expect(planned).toMatchObject(action);
    });
  test("is released first", () => {
    expect(planVolume({ ...released({}), status: { phase: "Bound" } }, undefined)).toEqual({ kind: "phase", phase: "Released" });
  });
});

test("protection is put back on what lives, and taken from what goes unused", () => {
  const going = { deletionTimestamp: "2026-01-01T00:00:00Z", finalizers: ["x", VOLUME_FINALIZER] };
  expect(planProtection(volume("a"), VOLUME_FINALIZER, () => false)).toEqual([VOLUME_FINALIZER]);
  expect(planProtection(volume("a", "1Gi", {}, going), VOLUME_FINALIZER, () => true)).toBeUndefined();
  expect(planProtection(volume("a", "1Gi", {}, going), VOLUME_FINALIZER, () => false)).toEqual(["x"]);
});
