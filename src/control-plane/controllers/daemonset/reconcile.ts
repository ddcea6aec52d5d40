import { type ControllerRevision, type DaemonSet, type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import { controllerOf, type Informer, keyOf } from "../../../kube/client/index.ts";
import { nextBackoffMs } from "../../../lib/base/index.ts";
import { Expectations } from "../framework/expectations.ts";
import { BURST_REPLICAS_MAX } from "../framework/limits.ts";
import {
  type ControllerContext,
  type ControllerDefinition,
  OVER,
  type RunningController,
  type Watch,
  watching,
} from "../framework/types.ts";
import { claimSelected } from "../shared/claim-selected.ts";
import { ignoreNotFoundError, ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { indexOwners, ownerIn } from "../shared/indexes.ts";
import { type KeptRevision, keepRevision } from "../shared/keep-revision.ts";
import { PodControl, type PodDraft } from "../shared/pod-control.ts";
import { isBeingDeleted, isOver, selects } from "../shared/pods.ts";
import { hashLabel, REVISION_HASH } from "../shared/revisions.ts";
import { isJsonEqual } from "../shared/same.ts";
import { TakeoverGuard } from "../shared/takeover.ts";
import { placementOf, templateFor } from "./placement.ts";
import { labelsFor, nextLookMs, type Observed, type Plan, plan, planUpdate, statusOf } from "./plan.ts";

export const daemonSetRow: ControllerDefinition = {
  name: "daemonset",
  account: "daemon-set-controller",
  component: "daemonset-controller",
  workers: 2,
  reads: [RESOURCES.daemonSets, RESOURCES.controllerRevisions, RESOURCES.pods, RESOURCES.nodes],
  create: (context) => new DaemonSetController(context),
};

/** Pauses before a failed pod is replaced. Kubernetes: 1 s up to 15 min. */
const REPLACE_MS_MIN = 1_000;
const REPLACE_MS_MAX = 900_000;
/** A failure is forgotten after this time, as in client-go's backoff. */
const FAILURE_KEPT_MS = 2 * REPLACE_MS_MAX;
/** The key has the generation, so that a corrected template need not wait for the backoff of the broken one. */
const failureKey = ({ metadata }: DaemonSet, node: string): string => `${metadata.uid}/${metadata.generation}/${node}`;

class DaemonSetController implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #sets: Informer<DaemonSet>;
  readonly #revisions: Informer<ControllerRevision>;
  readonly #pods: Informer<Pod>;
  readonly #nodes: Informer<Node>;
  readonly #expected: Expectations;
  readonly #control: PodControl;
  readonly #takeover: TakeoverGuard;
  /** By `failureKey`: when a failed pod was last replaced, and the pause before the next replacement. */
  readonly #failures = new Map<string, { readonly atMs: number; readonly pauseMs: number }>();

  constructor(context: ControllerContext) {
    const { informers } = context;
    this.#x = context;
    this.#sets = informers.of<DaemonSet>(RESOURCES.daemonSets);
    this.#revisions = indexOwners(informers.of<ControllerRevision>(RESOURCES.controllerRevisions));
    this.#pods = indexOwners(informers.of<Pod>(RESOURCES.pods));
    this.#nodes = informers.of<Node>(RESOURCES.nodes);
    this.#expected = new Expectations(context.clock);
    this.#control = new PodControl(context, this.#expected);
    this.#takeover = new TakeoverGuard(context, RESOURCES.daemonSets);
    this.watches = [
      this.#expected,
      watching(this.#sets, (set, { kind, old }) => {
        if (kind === "delete" || (old !== undefined && old.metadata.uid !== set.metadata.uid)) this.#expected.forget(keyOf(set));
        return [keyOf(set)];
      }),
      watching(this.#pods, (pod, { kind, old }) => this.#podChanged(pod, kind, old)),
      watching(this.#revisions, (revision) => this.#ownersOf(revision)),
      watching(this.#nodes, (node, { kind, old }) => this.#nodeChanged(node, kind, old)),
    ];
  }
  #ownersOf(object: ControllerRevision | Pod): readonly string[] {
    const reference = controllerOf(object);
    if (reference?.kind === "DaemonSet") return [`${object.metadata.namespace}/${reference.name}`];
    if (reference !== undefined) return [];
    const sets = this.#sets.lister.inNamespace(object.metadata.namespace ?? "");
    return sets.filter((s) => selects(s.spec.selector, object.metadata.labels)).map(keyOf);
  }
  #podChanged(pod: Pod, kind: "add" | "update" | "delete", old: Pod | undefined): readonly string[] {
    const owner = ownerIn(this.#sets, "DaemonSet", pod);
    if (owner !== undefined) this.#control.seen(keyOf(owner), pod, { kind, old });
    const former = old === undefined ? undefined : ownerIn(this.#sets, "DaemonSet", old);
    return [...this.#ownersOf(pod), ...(former === undefined || former === owner ? [] : [keyOf(former)])];
  }
  /** Only the sets for which the node became another place. */
  #nodeChanged(node: Node, kind: "add" | "update" | "delete", old: Node | undefined): readonly string[] {
    const differs = (set: DaemonSet): boolean => {
      const now = placementOf(set, node);
      if (kind !== "update" || old === undefined) return now.runs || now.stays;
      const before = placementOf(set, old);
      return now.runs !== before.runs || now.stays !== before.stays;
    };
    return this.#sets.lister.list().filter(differs).map(keyOf);
  }

  async reconcile(key: string): Promise<number | typeof OVER | undefined> {
    const set = this.#sets.lister.get(key);
    if (set === undefined) {
      this.#expected.forget(key);
      return OVER;
    }
    if (Object.keys(set.spec.selector).length === 0) {
      this.#x.events.event(set, "Warning", "SelectingAll", "This daemon set is selecting all pods. A non-empty selector is required.");
      return undefined;
    }
    if (isBeingDeleted(set)) return undefined;
    const claimant = { client: this.#x.client, owner: set, ownerResource: RESOURCES.daemonSets };
    const revisions = await claimSelected(claimant, "controllerRevisions", this.#revisions);
    const current = await this.#revision(set, revisions);
    // This comes first, because a pod that arrives after the pods were read would meet the expectations without being counted.
    const mayAct = this.#expected.satisfied(key);
    const pods = await claimSelected(claimant, "pods", this.#pods);
    const nowMs = this.#x.clock.wallMs();
    const mayReplace = (node: string): boolean => this.#waitMs(set, node) === 0;
    // One that ended and is held by a finalizer makes room for the next.
    const counted = pods.filter((pod) => !(isOver(pod) && isBeingDeleted(pod)));
    const observed: Observed = { set, hash: current.hash, nodes: this.#nodes.lister.list(), pods: counted, nowMs, mayReplace };
    let failed: unknown;
    let requeueAfterMs = nextLookMs(observed);
    if (mayAct) {
      const planned = plan(observed);
      requeueAfterMs = this.#failedLook(set, planned, requeueAfterMs);
      const isQuiet = planned.creates.length + planned.deletes.length === 0;
      const step = isQuiet ? planUpdate(observed) : planned;
      if (step.creates.length > 0) await this.#takeover.assertCacheIsCurrent(set, pods);
      for (const { type, reason, message } of planned.events) this.#x.events.event(set, type, reason, message);
      failed = await this.#act(key, set, current.hash, step);
      if (failed === undefined) await this.#cleanUp(set, current.old, pods);
    }
    await this.#writeStatus(set, observed, mayAct);
    if (failed !== undefined) throw failed;
    return requeueAfterMs;
  }

  #revision(set: DaemonSet, revisions: readonly ControllerRevision[]): Promise<KeptRevision> {
    const sets = this.#x.client.resource<DaemonSet>(RESOURCES.daemonSets, set.metadata.namespace);
    const collided = (collisionCount: number): Promise<unknown> =>
      sets.updateStatus({ ...set, status: { ...(set.status ?? EMPTY), collisionCount } });
    return keepRevision(this.#x.client, set, { revisions, hashLabel: REVISION_HASH, collided });
  }
  /** Old revisions beyond the history go, but for those that pods still have. */
  async #cleanUp(set: DaemonSet, old: readonly ControllerRevision[], pods: readonly Pod[]): Promise<void> {
    const used = new Set(pods.map((p) => p.metadata.labels?.[REVISION_HASH]));
    const idle = old.filter((r) => !used.has(hashLabel(r)));
    const surplus = idle.slice(0, Math.max(0, old.length - (set.spec.revisionHistoryLimit ?? 10)));
    const client = this.#x.client.resource(RESOURCES.controllerRevisions, set.metadata.namespace);
    for (const revision of surplus) {
      await client.delete(revision.metadata.name, { preconditions: { uid: revision.metadata.uid } }).catch(ignoreNotFoundOrConflict);
    }
  }

  #waitMs(set: DaemonSet, node: string): number {
    const last = this.#failures.get(failureKey(set, node));
    return last === undefined ? 0 : Math.max(0, last.atMs + last.pauseMs - this.#x.clock.monotonicMs());
  }
  #failedLook(set: DaemonSet, planned: Plan, requeueAfterMs: number | undefined): number | undefined {
    let next = requeueAfterMs;
    const keptSinceMs = this.#x.clock.monotonicMs() - FAILURE_KEPT_MS;
    for (const [key, { atMs }] of this.#failures) if (atMs < keptSinceMs) this.#failures.delete(key);
    for (const node of planned.failedNodes) {
      const key = failureKey(set, node);
      const waitMs = this.#waitMs(set, node);
      if (waitMs > 0) next = Math.min(next ?? waitMs, waitMs);
      else {
        const pauseMs = nextBackoffMs(this.#failures.get(key)?.pauseMs, REPLACE_MS_MIN, REPLACE_MS_MAX);
        this.#failures.set(key, { atMs: this.#x.clock.monotonicMs(), pauseMs });
      }
    }
    return next;
  }

  async #act(key: string, set: DaemonSet, hash: string, step: Pick<Plan, "creates" | "deletes">): Promise<unknown> {
    const creates = step.creates.slice(0, BURST_REPLICAS_MAX);
    const deletes = step.deletes.slice(0, BURST_REPLICAS_MAX);
    if (creates.length + deletes.length === 0) return undefined;
    this.#expected.expect(key, { adds: creates.length, deletions: deletes.map((p) => p.metadata.uid) });
    const labels = labelsFor(set, hash);
    const generateName = `${set.metadata.name}-`;
    const draft = (i: number): PodDraft => ({ template: templateFor(set, creates[i] as string, labels), generateName });
    const { error: unmade } = await this.#control.create(key, set, creates.length, draft);
    const undeleted = await this.#control.delete(key, set, deletes);
    return unmade ?? undeleted;
  }
  async #writeStatus(set: DaemonSet, observed: Observed, hasActed: boolean): Promise<void> {
    const { observedGeneration: current, ...counts } = statusOf(observed);
    const observedGeneration = hasActed ? current : set.status?.observedGeneration;
    const status = observedGeneration === undefined ? counts : { ...counts, observedGeneration };
    if (isJsonEqual(status, set.status ?? {})) return;
    const client = this.#x.client.resource<DaemonSet>(RESOURCES.daemonSets, set.metadata.namespace);
    await client.updateStatus({ ...set, status }).catch(ignoreNotFoundError);
  }
}
const EMPTY = { currentNumberScheduled: 0, numberMisscheduled: 0, desiredNumberScheduled: 0, numberReady: 0 };
