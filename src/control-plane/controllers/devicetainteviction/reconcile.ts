import { type DeviceTaintRule, type Pod, RESOURCES, type ResourceClaim, type ResourceSlice } from "../../../kube/api/index.ts";
import { type Informer, keyOf, timeText } from "../../../kube/client/index.ts";
import { encodeJson, selectsDevice } from "../../../kube/meta/index.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  type Enqueue,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.ts";
import { disrupt } from "../shared/disrupt.ts";
import { ignoreNotFoundError } from "../shared/gone.ts";
import { conditionOf, isActive } from "../shared/pods.ts";
import { isJsonEqual } from "../shared/same.ts";
import {
  claimsOf,
  EVICTS,
  type Eviction,
  evictingText,
  planEviction,
  poolOf,
  poolsOf,
  publishedDevices,
  type TaintSources,
} from "./plan.ts";
import { IN_PROGRESS, type RuleFacts, ruleCondition } from "./rule-status.ts";

const NAME = "device-taint-eviction-controller";
const EVENT = "DeviceTaintManagerEviction";
/** Keys of rules have this prefix. No namespace, with which a pod's key begins, can contain a colon. */
const RULE = "rule:";
/** While pods are evicted, a rule's status is written this often, as in Kubernetes. */
const RULE_STATUS_MS = 10_000;

/**
 * Evicts pods that do not tolerate a NoExecute taint of a device that they use, at once or when their toleration ends. A taint comes from
 * the driver or from a DeviceTaintRule, whose status reports the progress.
 */
export const deviceTaintEvictionRow: ControllerDefinition = {
  name: NAME,
  account: NAME,
  workers: 8,
  reads: [
    RESOURCES.pods,
    RESOURCES.resourceClaims,
    RESOURCES.resourceSlices,
    { of: RESOURCES.deviceTaintRules, gate: "DRADeviceTaintRules" },
  ],
  create: (context) => new DeviceTaintEviction(context),
};

const usersOf = ({ metadata, status }: ResourceClaim): readonly string[] =>
  (status?.reservedFor ?? []).flatMap(({ resource, name }) => (resource === "pods" ? [`${metadata.namespace}/${name}`] : []));
const usesText = (pod: Pod): string =>
  encodeJson([pod.spec.nodeName, pod.status?.resourceClaimStatuses, pod.status?.extendedResourceClaimStatus, isActive(pod)]);
const selectedResults = ({ spec }: DeviceTaintRule, { status }: ResourceClaim) =>
  (status?.allocation?.devices.results ?? []).filter((result) => selectsDevice(spec.deviceSelector, result));

class DeviceTaintEviction implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<ResourceClaim>;
  readonly #slices: Informer<ResourceSlice>;
  readonly #rules: Informer<DeviceTaintRule> | undefined;
  /** These pods leave when their toleration ends. */
  readonly #waiting = new Map<string, Eviction>();
  /** Counts the evicted pods by the UID of each rule that exists. */
  readonly #evictedCounts = new Map<string, number>();
  /** The UIDs of evicted pods that the cache still shows as active, by their keys. They must not be evicted and counted twice. */
  readonly #evicted = new Map<string, string>();
  #enqueue: Enqueue | undefined;

  constructor(context: ControllerContext) {
    const { informers, release } = context;
    this.#x = context;
    this.#pods = informers.of<Pod>(RESOURCES.pods);
    this.#claims = informers.of<ResourceClaim>(RESOURCES.resourceClaims);
    this.#slices = informers.of<ResourceSlice>(RESOURCES.resourceSlices);
    this.#rules = release.isOn("DRADeviceTaintRules") ? informers.of<DeviceTaintRule>(RESOURCES.deviceTaintRules) : undefined;
    this.#claims.addIndex("pool", poolsOf);
    this.#slices.addIndex("pool", (slice) => [poolOf(slice)]);
    this.watches = [
      ...(this.#rules === undefined ? [] : [watching(this.#rules, (rule, { kind, old }) => this.#ruleChanged(rule, kind, old))]),
      watching(this.#slices, (slice, { kind, old }) =>
        kind === "update" && old !== undefined && evictingText(old) === evictingText(slice)
          ? undefined
          : this.#claims.lister.by("pool", poolOf(slice)).flatMap(usersOf),
      ),
      watching(this.#claims, (claim, { old }) => new Set([...(old === undefined ? [] : usersOf(old)), ...usersOf(claim)])),
      watching(this.#pods, (pod, { kind, old }) => {
        if ((pod.spec.resourceClaims ?? []).length === 0 && pod.status?.extendedResourceClaimStatus === undefined) return undefined;
        return kind === "update" && old !== undefined && usesText(old) === usesText(pod) ? undefined : [keyOf(pod)];
      }),
    ];
  }
  begin(enqueue: Enqueue): void {
    this.#enqueue = enqueue;
  }
  #ruleChanged(rule: DeviceTaintRule, kind: "add" | "update" | "delete", old: DeviceTaintRule | undefined): readonly string[] {
    const { name, uid } = rule.metadata;
    if (kind === "update" && old?.metadata.uid === uid && isJsonEqual(old.spec, rule.spec)) return [];
    if (old !== undefined && (kind === "delete" || old.metadata.uid !== uid)) this.#evictedCounts.delete(old.metadata.uid);
    if (kind !== "delete" && !this.#evictedCounts.has(uid)) this.#evictedCounts.set(uid, 0);
    const isAffected = (claim: ResourceClaim): boolean => [rule, old ?? rule].some((one) => selectedResults(one, claim).length > 0);
    return [RULE + name, ...this.#claims.lister.list().filter(isAffected).flatMap(usersOf)];
  }

  reconcile(key: string): Promise<number | undefined> {
    return key.startsWith(RULE) ? this.#reconcileRule(key.slice(RULE.length)) : this.#reconcilePod(key);
  }

  async #reconcilePod(key: string): Promise<number | undefined> {
    const { client, clock, events } = this.#x;
    const pod = this.#pods.lister.get(key);
    const isRunning = pod !== undefined && isActive(pod);
    if (isRunning && this.#evicted.get(key) === pod.metadata.uid) return undefined;
    this.#evicted.delete(key);
    const before = this.#waiting.get(key);
    this.#waiting.delete(key);
    const eviction = this.#planEviction(pod, { slicesOf: this.#slicesOf, rules: this.#rules?.lister.list() ?? [] });
    this.#updateStatusLater([...(before?.rules ?? []), ...(eviction?.rules ?? [])]);
    if (pod === undefined || eviction === undefined) {
      if (isRunning && before !== undefined) events.event(pod, "Normal", EVENT, "Cancelling deletion");
      return undefined;
    }
    const nowMs = clock.wallMs();
    if (eviction.atMs > nowMs) {
      this.#waiting.set(key, eviction);
      return eviction.atMs - nowMs;
    }
    events.event(pod, "Normal", EVENT, "Marking for deletion");
    await disrupt(client, pod, {
      reason: "DeletionByDeviceTaintManager",
      message: "Device Taint manager: deleting due to NoExecute taint",
      lastTransitionTime: timeText(nowMs),
    });
    // The pod's deletion enqueues its key again, which removes this entry.
    this.#evicted.set(key, pod.metadata.uid);
    for (const { metadata } of eviction.rules) {
      const evicted = this.#evictedCounts.get(metadata.uid);
      if (evicted !== undefined) this.#evictedCounts.set(metadata.uid, evicted + 1);
    }
    this.#updateStatusLater(eviction.rules);
    return undefined;
  }
  readonly #slicesOf = (pool: string): readonly ResourceSlice[] => this.#slices.lister.by("pool", pool);
  #planEviction(pod: Pod | undefined, sources: TaintSources): Eviction | undefined {
    if (pod === undefined || !isActive(pod) || !pod.spec.nodeName) return undefined;
    return planEviction(
      claimsOf(pod, (name) => this.#claims.lister.get(`${pod.metadata.namespace}/${name}`)),
      sources,
    );
  }
  #updateStatusLater(rules: readonly DeviceTaintRule[]): void {
    for (const { metadata } of rules) this.#enqueue?.after(RULE + metadata.name, RULE_STATUS_MS);
  }

  async #reconcileRule(name: string): Promise<undefined> {
    const rule = this.#rules?.lister.get(name);
    if (rule === undefined) return undefined;
    const condition = ruleCondition(rule, this.#factsOf(rule));
    const { lastTransitionTime: _, ...existing } = conditionOf(rule.status?.conditions, IN_PROGRESS) ?? { lastTransitionTime: "" };
    if (isJsonEqual(existing, condition)) return undefined;
    const status = { conditions: [{ ...condition, lastTransitionTime: timeText(this.#x.clock.wallMs()) }] };
    await this.#x.client
      .resource<DeviceTaintRule>(RESOURCES.deviceTaintRules)
      .unread.patch(name, "strategic", { metadata: { uid: rule.metadata.uid }, status }, { subresource: "status" })
      .catch(ignoreNotFoundError);
    return undefined;
  }
  #factsOf(rule: DeviceTaintRule): RuleFacts {
    const claims = this.#claims.lister.list().filter((claim) => selectedResults(rule, claim).length > 0);
    const evicting = { ...rule, spec: { ...rule.spec, taint: { ...rule.spec.taint, effect: EVICTS } } } as const;
    const users = [...new Set(claims.flatMap(usersOf))].flatMap((key) => this.#pods.lister.get(key) ?? []);
    const pools = new Map(this.#slices.lister.list().map((slice) => [poolOf(slice), slice.spec]));
    const published = [...pools].flatMap(([id, { driver, pool }]) =>
      publishedDevices(this.#slicesOf(id)).map(({ name }) => ({ driver, pool: pool.name, device: name })),
    );
    return {
      pods: users.filter((pod) => this.#planEviction(pod, { slicesOf: () => [], rules: [evicting] }) !== undefined),
      publishedDevices: published.filter((device) => selectsDevice(rule.spec.deviceSelector, device)).length,
      allocatedDevices: claims.flatMap((claim) => selectedResults(rule, claim)).length,
      evicted: this.#evictedCounts.get(rule.metadata.uid) ?? 0,
    };
  }
}
