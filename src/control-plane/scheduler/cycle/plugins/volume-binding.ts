import type { CSIDriver, CSIStorageCapacity, NodeSelectorTerm, PersistentVolume, StorageClass } from "../../../../kube/api/index.ts";
import { MIGRATED_PLUGINS, reachableFrom } from "../../../../kube/csi/translation/index.ts";
import { type KubeObject, matchesLabels } from "../../../../kube/meta/index.ts";
import { candidatesFor, classOf, isBound, SELECTED_NODE } from "../../../../kube/volumes/index.ts";
import { wholeOf } from "../amounts.ts";
import type { Cluster } from "../cluster.ts";
import type { NodeInfo } from "../node-info.ts";
import { termsMatch } from "../node-selector.ts";
import { type PodInfo, selectorOf } from "../pod-info.ts";
import { type ScoreShape, scoreOnShape } from "../score-shape.ts";
import type { BeforeBinding, CyclePlugin, FilterStage, Rejection, ScoreStage } from "../types.ts";
import { asClaim, asClass, asVolume, type Claim, claimsOf, isAllowed, type Volume } from "./claims.ts";

const NAME = "VolumeBinding";
/** The provisioner of a class whose volumes are created manually. */
const NO_PROVISIONER = "kubernetes.io/no-provisioner";
const rejected = (...reasons: string[]): Rejection => ({ plugin: NAME, canPreempt: false, reasons });

interface Claims {
  readonly bound: readonly Claim[];
  /** Claims that are bound only when their pod has a node. */
  readonly waiting: readonly Claim[];
}

/** Sorts a pod's claims, or returns why the pod cannot run on any node. Returns undefined if it has none. */
function claimsFor(pod: PodInfo, cluster: Cluster): Claims | Rejection | undefined {
  const uses = claimsOf(pod);
  if (uses.length === 0) return undefined;
  const [bound, waiting]: [Claim[], Claim[]] = [[], []];
  let hasUnbound = false;
  for (const { name, isOwn } of uses) {
    const claim = asClaim(cluster.objects.claim(pod.namespace, name));
    const why = whyUnusable(pod, claim, name, isOwn);
    if (claim === undefined || why !== undefined) return rejected(why ?? "");
    if (isBound(claim)) bound.push(claim);
    else if (waitsForPod(claim, cluster)) waiting.push(claim);
    else hasUnbound = true;
  }
  return hasUnbound ? rejected("pod has unbound immediate PersistentVolumeClaims") : { bound, waiting };
}
function whyUnusable(pod: PodInfo, claim: Claim | undefined, name: string, isOwn: boolean): string | undefined {
  if (claim === undefined)
    return isOwn
      ? `waiting for ephemeral volume controller to create the persistentvolumeclaim "${name}"`
      : `persistentvolumeclaim "${name}" not found`;
  if (claim.status?.phase === "Lost")
    return `persistentvolumeclaim "${name}" bound to non-existent persistentvolume "${claim.spec.volumeName ?? ""}"`;
  if (typeof claim.metadata.deletionTimestamp === "string") return `persistentvolumeclaim "${name}" is being deleted`;
  if (isOwn && !(claim.metadata.ownerReferences ?? []).some((o) => o.controller === true && o.uid === pod.uid))
    return `PVC ${pod.namespace}/${name} was not created for pod ${pod.namespace}/${pod.name} (pod is not owner)`;
  return undefined;
}
const waitsForPod = (claim: Claim, cluster: Cluster): boolean =>
  (claim.spec.volumeName ?? "") === "" &&
  asClass(cluster.objects.storageClass(classOf(claim)))?.volumeBindingMode === "WaitForFirstConsumer";

const matches = (terms: readonly NodeSelectorTerm[] | undefined, node: NodeInfo): boolean => terms === undefined || termsMatch(terms, node);
export const isNear = (volume: Pick<PersistentVolume, "spec">, node: NodeInfo): boolean =>
  matches(volume.spec.nodeAffinity?.required?.nodeSelectorTerms, node);

function boundRejection(claims: readonly Claim[], node: NodeInfo, cluster: Cluster): string | undefined {
  const migrated = cluster.objects.csiNode(node.name)?.metadata.annotations?.[MIGRATED_PLUGINS] ?? "";
  for (const claim of claims) {
    const volume = asVolume(cluster.objects.volume(claim.spec.volumeName ?? ""));
    if (volume === undefined) return "node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)";
    if (!matches(reachableFrom(volume, migrated), node)) return "node(s) didn't match PersistentVolume's node affinity";
  }
  return undefined;
}

const bytesOf = (text: string | undefined): number => wholeOf(text ?? "0");

const NO_VOLUME = "node(s) didn't find available persistent volumes to bind";
const NO_ROOM = "node(s) did not have enough free storage";

const requestedBytes = (claim: Claim): number => bytesOf(claim.spec.resources?.requests?.["storage"]);

/** Finds storage of the driver near this node that is large enough for the claim. Drivers that publish no capacities always pass. */
function findCapacity(
  claim: Claim,
  cls: StorageClass & KubeObject,
  node: NodeInfo,
  cluster: Cluster,
): CSIStorageCapacity | "untracked" | undefined {
  const driver = cluster.objects.csiDriver?.(cls.provisioner) as CSIDriver | undefined;
  if (driver?.spec.storageCapacity !== true) return "untracked";
  const size = requestedBytes(claim);
  for (const capacity of (cluster.objects.capacities?.() ?? []) as Iterable<CSIStorageCapacity>) {
    const topology = capacity.nodeTopology === undefined ? undefined : selectorOf(capacity.nodeTopology);
    const isHere = topology !== undefined && matchesLabels(topology, node.labels);
    const room = capacity.maximumVolumeSize ?? capacity.capacity;
    if (capacity.storageClassName === cls.metadata.name && isHere && room !== undefined && bytesOf(room) >= size) return capacity;
  }
  return undefined;
}

/** A claim that waits for its pod, and the volumes that suit it on their own node. */
interface Waiting {
  readonly claim: Claim;
  readonly candidates: readonly Volume[];
  /** Its volume is being made for this node. */
  readonly selected: string | undefined;
}
/** After those that have a node, the smallest claims choose first, so that they leave larger volumes to others. */
function waitingClaims(claims: readonly Claim[], cluster: Cluster): readonly Waiting[] {
  if (claims.length === 0) return [];
  const volumes = [...cluster.objects.volumes()] as Volume[];
  const selectedFor = ({ metadata }: Claim): string | undefined => metadata.annotations?.[SELECTED_NODE];
  const rankOf = (claim: Claim): number => (selectedFor(claim) === undefined ? requestedBytes(claim) : Number.NEGATIVE_INFINITY);
  // A pod may use a claim twice.
  return [...new Set(claims)]
    .sort((a, b) => (rankOf(a) < rankOf(b) ? -1 : Number(rankOf(a) > rankOf(b))))
    .map((claim) => {
      const { kept, free } = candidatesFor(claim, volumes);
      return { claim, candidates: (kept.length > 0 ? kept : free) as readonly Volume[], selected: selectedFor(claim) };
    });
}

/** On one node, a waiting claim gets an existing volume, or one that is provisioned for it. */
type Assignment =
  | { readonly kind: "bindVolume"; readonly claim: Claim; readonly volume: Volume }
  | { readonly kind: "provision"; readonly claim: Claim; readonly capacity: CSIStorageCapacity | "untracked" };

/** Returns what the waiting claims get if the pod is assigned to this node, or why that is impossible. */
function plan(waiting: readonly Waiting[], node: NodeInfo, cluster: Cluster): readonly Assignment[] | string {
  const assignments: Assignment[] = [];
  const taken = new Set<Volume>();
  if (waiting.some(({ selected }) => selected !== undefined && selected !== node.name)) return NO_VOLUME;
  for (const { claim, candidates, selected } of waiting) {
    const volume = selected === undefined ? candidates.find((v) => !taken.has(v) && isNear(v, node)) : undefined;
    if (volume) {
      taken.add(volume);
      assignments.push({ kind: "bindVolume", claim, volume });
      continue;
    }
    const cls = asClass(cluster.objects.storageClass(classOf(claim)));
    if (cls === undefined || cls.provisioner === NO_PROVISIONER || !isAllowed(cls.allowedTopologies, node.labels)) return NO_VOLUME;
    const capacity = findCapacity(claim, cls, node, cluster);
    if (capacity === undefined) return NO_ROOM;
    assignments.push({ kind: "provision", claim, capacity });
  }
  return assignments;
}
function toWrite(assignment: Assignment, node: NodeInfo): BeforeBinding {
  const { namespace = "", name: claim = "" } = assignment.claim.metadata;
  return assignment.kind === "bindVolume"
    ? { kind: "bindVolume", volume: assignment.volume.metadata.name ?? "", namespace, claim }
    : { kind: "provision", namespace, claim, node: node.name };
}

function startFilter(pod: PodInfo, cluster: Cluster): FilterStage | Rejection | undefined {
  const claims = claimsFor(pod, cluster);
  if (claims === undefined || "reasons" in claims) return claims;
  const waiting = waitingClaims(claims.waiting, cluster);
  return {
    filter: (node) => {
      const reasons: string[] = [];
      const bound = boundRejection(claims.bound, node, cluster);
      if (bound !== undefined) reasons.push(bound);
      const planned = plan(waiting, node, cluster);
      if (typeof planned === "string") reasons.push(planned);
      return reasons.length === 0 ? undefined : rejected(...reasons);
    },
    isStatic: true,
    beforeBinding: (node) => {
      const planned = plan(waiting, node, cluster);
      return typeof planned === "string" ? [] : planned.map((assignment) => toWrite(assignment, node));
    },
  };
}

/** Returns the percentage of each storage class that the pod would use. Existing volumes count if it gets any, and otherwise the drivers' storage. */
function utilizations(assignments: readonly Assignment[]): readonly number[] {
  const bindsVolumes = assignments.some(({ kind }) => kind === "bindVolume");
  const byClass = new Map<string, { requested: number; capacity: number }>();
  for (const assignment of assignments) {
    const sums = byClass.get(classOf(assignment.claim)) ?? { requested: 0, capacity: 0 };
    if (assignment.kind === "bindVolume") sums.capacity += bytesOf(assignment.volume.spec.capacity?.["storage"]);
    else if (bindsVolumes || assignment.capacity === "untracked") continue;
    // All claims of a class are provisioned from the same storage, so it counts once.
    else sums.capacity = bytesOf(assignment.capacity.capacity);
    sums.requested += requestedBytes(assignment.claim);
    byClass.set(classOf(assignment.claim), sums);
  }
  return [...byClass.values()].map(({ requested, capacity }) => (requested >= capacity ? 100 : Math.trunc((requested * 100) / capacity)));
}

function startScore(pod: PodInfo, cluster: Cluster, shape: ScoreShape): ScoreStage | undefined {
  const claims = claimsFor(pod, cluster);
  if (claims === undefined || "reasons" in claims || claims.waiting.length === 0) return undefined;
  const waiting = waitingClaims(claims.waiting, cluster);
  return {
    score: (node) => {
      const planned = plan(waiting, node, cluster);
      const scores = typeof planned === "string" ? [] : utilizations(planned).map((percent) => scoreOnShape(shape, percent));
      return scores.length === 0 ? 0 : Math.round(scores.reduce((sum, score) => sum + score) / scores.length);
    },
  };
}

/** By default, the node with the most free storage gets the highest score. */
const MOST_FREE: ScoreShape = [
  { utilization: 0, score: 10 },
  { utilization: 100, score: 0 },
];
export const volumeBinding = (shape = MOST_FREE): CyclePlugin => ({
  name: NAME,
  startFilter,
  startScore: (pod, cluster) => startScore(pod, cluster, shape),
});
