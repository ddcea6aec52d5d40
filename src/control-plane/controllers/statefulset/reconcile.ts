import pLimit from "p-limit";
import {
  type ControllerRevision,
  type PersistentVolumeClaim,
  type Pod,
  type PodTemplateSpec,
  RESOURCES,
  type StatefulSet,
} from "../../../kube/api/index.ts";
import { controllerOf, type Informer, isAlreadyExists, keyOf } from "../../../kube/client/index.ts";
import { POD_WRITES_MAX } from "../framework/limits.ts";
import { slowStart } from "../framework/slow-start.ts";
import { type ControllerContext, type ControllerDefinition, type RunningController, type Watch, watching } from "../framework/types.ts";
import { claimSelected } from "../shared/claim-selected.ts";
import { createNamed, podFrom } from "../shared/create.ts";
import { ignoreNotFoundError, ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { indexOwners } from "../shared/indexes.ts";
import { keepRevision } from "../shared/keep-revision.ts";
import { CACHE_CHECK_MS, OwnWrites } from "../shared/own-writes.ts";
import { isBeingDeleted, selects } from "../shared/pods.ts";
import { REVISION_HASH } from "../shared/revisions.ts";
import { isJsonEqual } from "../shared/same.ts";
import { TerminatingBrake } from "../shared/terminating.ts";
import { claimsOf, hasOtherController, isClaimOf, isClaimStale, isWanted, ordinalOf, podName, templateOf } from "./identity.ts";
import { type Action, type Observed, type Phase, plan, statusOf } from "./plan.ts";
import { Retention } from "./retention.ts";

export const statefulSetRow: ControllerDefinition = {
  name: "statefulset",
  account: "statefulset-controller",
  workers: 5,
  reads: [RESOURCES.statefulSets, RESOURCES.controllerRevisions, RESOURCES.pods, RESOURCES.persistentVolumeClaims],
  create: (context) => new StatefulSetController(context),
};

/** Label of a stateful set's revisions; its pods are labelled with the revision's name instead. */
const HASH = "controller.kubernetes.io/hash";

interface Revisions {
  readonly current: ControllerRevision;
  readonly update: ControllerRevision;
  readonly old: readonly ControllerRevision[];
}
interface Pass {
  readonly set: StatefulSet;
  readonly revisions: Revisions;
  readonly retention: Retention;
  readonly mayDelete: boolean;
  readonly created: { revision: string }[];
}

class StatefulSetController implements RunningController {
  readonly watches: readonly Watch[];
  readonly #x: ControllerContext;
  readonly #sets: Informer<StatefulSet>;
  readonly #revisions: Informer<ControllerRevision>;
  readonly #pods: Informer<Pod>;
  readonly #claims: Informer<PersistentVolumeClaim>;
  readonly #writes: OwnWrites;
  readonly #brake: TerminatingBrake;
  readonly #limitWrites = pLimit(POD_WRITES_MAX);

  constructor(context: ControllerContext) {
    const { informers } = context;
    this.#x = context;
    this.#sets = informers.of<StatefulSet>(RESOURCES.statefulSets);
    this.#revisions = indexOwners(informers.of<ControllerRevision>(RESOURCES.controllerRevisions));
    this.#pods = indexOwners(informers.of<Pod>(RESOURCES.pods));
    this.#claims = informers.of<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims);
    this.#writes = new OwnWrites(this.#pods);
    this.#brake = new TerminatingBrake(context.clock);
    this.watches = [
      watching(this.#sets, (set) => [keyOf(set)]),
      watching(this.#pods, (pod, { old }) => this.#ownersOf(pod, old)),
      watching(this.#claims, (claim) => this.#setsOf(claim)),
      watching(this.#revisions, (revision, { old }) => this.#ownersOf(revision, old)),
    ];
  }
  #setsOf({ metadata: { namespace = "", name } }: PersistentVolumeClaim): readonly string[] {
    const sets = this.#sets.lister.inNamespace(namespace);
    return sets.filter((set) => isClaimOf(set, name)).map(keyOf);
  }
  #ownersOf(object: Pod | ControllerRevision, old: Pod | ControllerRevision | undefined): readonly string[] {
    const { namespace = "" } = object.metadata;
    const named = [object, old].flatMap((o) => {
      const reference = o === undefined ? undefined : controllerOf(o);
      return reference?.kind === "StatefulSet" ? [`${namespace}/${reference.name}`] : [];
    });
    if (controllerOf(object) !== undefined) return named;
    const selecting = this.#sets.lister.inNamespace(namespace).filter((s) => selects(s.spec.selector, object.metadata.labels));
    return [...named, ...selecting.map(keyOf)];
  }

  async reconcile(key: string): Promise<number | undefined> {
    const set = this.#sets.lister.get(key);
    if (set !== undefined && !this.#writes.areCached(key)) return CACHE_CHECK_MS;
    this.#writes.forget(key);
    if (set === undefined) return undefined;
    const claimant = { client: this.#x.client, owner: set, ownerResource: RESOURCES.statefulSets };
    const owned = await claimSelected(claimant, "controllerRevisions", this.#revisions);
    const revisions = await this.#revision(set, isBeingDeleted(set) ? [...owned, ...this.#released(set)] : owned);
    // The name must belong to this set, whatever the pod's labels are.
    const pods = await claimSelected(claimant, "pods", this.#pods, (pod) => ordinalOf(set, pod.metadata.name) >= 0);
    const observed: Observed = {
      set,
      pods,
      current: revisions.current.metadata.name,
      update: revisions.update.metadata.name,
      collisions: set.status?.collisionCount ?? 0,
      nowMs: this.#x.clock.wallMs(),
    };
    const planned = plan(observed);
    const retention = new Retention(this.#x, this.#claims, this.#writes, set);
    const errors = [...(await retention.releaseAll(pods))];
    // A claim with the wrong owners could be deleted with its pod. Creating pods is still safe.
    const pass: Pass = { set, revisions, retention, mayDelete: errors.length === 0, created: [] };
    try {
      for (const phase of planned.phases) await this.#runPhase(pass, phase);
    } catch (error) {
      errors.push(error);
    }
    retention.warnOfDifferences();
    await this.#writeStatus(set, statusOf({ ...observed, created: pass.created }));
    await this.#cleanUp(set, revisions, pods);
    if (errors.length > 0) throw errors[0];
    return planned.requeueAfterMs;
  }
  /** Revisions that a set leaves behind when it alone is deleted. Without them it would make another one, and the next set replace all pods for it. */
  #released(set: StatefulSet): readonly ControllerRevision[] {
    const all = this.#revisions.lister.inNamespace(set.metadata.namespace ?? "");
    return all.filter((r) => controllerOf(r) === undefined && selects(set.spec.selector, r.metadata.labels));
  }

  async #revision(set: StatefulSet, revisions: readonly ControllerRevision[]): Promise<Revisions> {
    const kept = await keepRevision(this.#x.client, set, {
      revisions,
      hashLabel: HASH,
      collided: (collisionCount) => this.#writeStatus(set, { ...(set.status ?? { replicas: 0, availableReplicas: 0 }), collisionCount }),
    });
    const current = revisions.find((r) => r.metadata.name === set.status?.currentRevision) ?? kept.current;
    return { current, update: kept.current, old: kept.old };
  }

  async #runPhase(pass: Pass, { actions, isBatched }: Phase): Promise<void> {
    if (isBatched) {
      const { error } = await slowStart(actions.length, (i) => this.#limitWrites(() => this.#act(pass, actions[i] as Action)));
      if (error !== undefined) throw error;
    } else for (const action of actions) await this.#act(pass, action);
  }
  async #act(pass: Pass, action: Action): Promise<void> {
    const { set, revisions, retention, created } = pass;
    const pods = this.#x.client.resource<Pod>(RESOURCES.pods, set.metadata.namespace);
    switch (action.kind) {
      case "wait":
        return;
      case "create": {
        const revision = revisions[action.revision];
        const pod = await this.#brake.run(set, () => this.#create(pass, action.ordinal, revision));
        if (pod === undefined) return;
        created.push({ revision: revision.metadata.name });
        // The claims that are cached get their owners now, because the set may be deleted before its next pass.
        return retention.assignOwners(pod);
      }
      case "delete": {
        if (!pass.mayDelete) return;
        const { name, uid } = action.pod.metadata;
        await this.#said(set, "Delete", `Delete Pod ${name} in StatefulSet ${set.metadata.name}`, () =>
          pods.delete(name, { preconditions: { uid } }).catch(ignoreNotFoundError),
        );
        this.#writes.recordDeletion(keyOf(set), action.pod);
        return;
      }
      case "mend": {
        const { pod, labels } = action;
        if (labels !== undefined) await pods.patch(pod.metadata.name, "merge", { metadata: { uid: pod.metadata.uid, labels } });
        const ordinal = ordinalOf(set, pod.metadata.name);
        // It waits for its claims, which may have been deleted since it was created.
        if (isWanted(set, ordinal) && pod.status?.phase === "Pending") await this.#createClaims(set, ordinal);
        if (action.assignsOwners) await retention.assignOwners(pod);
        return;
      }
    }
  }
  /** Writes an event for the success or failure, with the same text as Kubernetes. */
  async #said<T>(set: StatefulSet, verb: "Create" | "Delete", text: string, act: () => Promise<T>): Promise<T> {
    try {
      const done = await act();
      this.#x.events.event(set, "Normal", `Successful${verb}`, `${text} successful`);
      return done;
    } catch (error) {
      this.#x.events.event(set, "Warning", `Failed${verb}`, `${text} failed error: ${(error as Error).message}`);
      throw error;
    }
  }
  /** Creates a pod after its claims. Returns undefined if a pod of that name exists, or if the pod has to wait. */
  async #create({ set, retention }: Pass, ordinal: number, revision: ControllerRevision): Promise<Pod | undefined> {
    const name = podName(set, ordinal);
    if (retention.claimsOf(ordinal).some((claim) => isClaimStale(set, ordinal, claim))) return undefined;
    await this.#createClaims(set, ordinal);
    const kept = (revision.data as unknown as { spec: { template: PodTemplateSpec & { $patch?: string } } }).spec.template;
    const { $patch: _, ...template } = kept;
    const pods = this.#x.client.resource<Pod>(RESOURCES.pods, set.metadata.namespace);
    const object = podFrom(set, templateOf(set, template, ordinal, revision.metadata.name), {
      name,
      generateName: `${set.metadata.name}-`,
    });
    try {
      const pod = await createNamed(pods, object, set.metadata.uid);
      this.#writes.record(keyOf(set), this.#pods, pod);
      this.#x.events.event(set, "Normal", "SuccessfulCreate", `Create Pod ${name} in StatefulSet ${set.metadata.name} successful`);
      this.#warnOfOtherControllers(set, pod, retention.claimsOf(ordinal));
      return pod;
    } catch (error) {
      if (isAlreadyExists(error)) {
        const there = await pods.get(name).catch(ignoreNotFoundError);
        // The pod exists, but the cache does not show it yet. A pod of another owner under this name is an error, though.
        if (there !== undefined && controllerOf(there)?.uid === set.metadata.uid) return undefined;
      } else retention.noteRefusedPod(ordinal);
      const text = `Create Pod ${name} in StatefulSet ${set.metadata.name} failed error: ${(error as Error).message}`;
      this.#x.events.event(set, "Warning", "FailedCreate", text);
      throw error;
    }
  }
  /** Rejects if a claim is being deleted: the pod needs a new one, and the set is tried again. */
  async #createClaims(set: StatefulSet, ordinal: number): Promise<void> {
    const { namespace = "" } = set.metadata;
    const client = this.#x.client.resource<PersistentVolumeClaim>(RESOURCES.persistentVolumeClaims, namespace);
    for (const object of claimsOf(set, ordinal)) {
      const there = this.#claims.lister.named(namespace, object.metadata.name);
      const [name, where] = [object.metadata.name, `Pod ${podName(set, ordinal)} in StatefulSet ${set.metadata.name}`];
      if (there !== undefined && isBeingDeleted(there)) {
        const why = `pvc ${name} is being deleted`;
        this.#x.events.event(set, "Warning", "FailedCreate", `Create ${where} failed error: ${why}`);
        throw new Error(why);
      }
      if (there !== undefined) continue;
      try {
        this.#writes.record(keyOf(set), this.#claims, await client.create(object));
        this.#x.events.event(set, "Normal", "SuccessfulCreate", `Create Claim ${name} ${where} success`);
      } catch (error) {
        if (isAlreadyExists(error)) continue;
        this.#x.events.event(set, "Warning", "FailedCreate", `Create Claim ${name} for ${where} failed error: ${(error as Error).message}`);
        throw error;
      }
    }
  }
  #warnOfOtherControllers(set: StatefulSet, pod: Pod, claims: readonly PersistentVolumeClaim[]): void {
    if (!Object.values(set.spec.persistentVolumeClaimRetentionPolicy ?? {}).includes("Delete")) return;
    for (const claim of claims) {
      if (!hasOtherController(set, pod, claim)) continue;
      const text = `PersistentVolumeClaim ${claim.metadata.name} has another controller, so the retention policy is ignored for this claim`;
      this.#x.events.event(set, "Warning", "ConflictingController", text);
    }
  }

  async #writeStatus(set: StatefulSet, status: NonNullable<StatefulSet["status"]>): Promise<void> {
    if (isJsonEqual(status, set.status ?? {})) return;
    await this.#x.client
      .resource<StatefulSet>(RESOURCES.statefulSets, set.metadata.namespace)
      .updateStatus({ ...set, status })
      .catch(ignoreNotFoundError);
  }
  /** Revisions beyond the history go, but for those that are in use. */
  async #cleanUp(set: StatefulSet, { current, update, old }: Revisions, pods: readonly Pod[]): Promise<void> {
    const limit = set.spec.revisionHistoryLimit ?? 10;
    // The API accepts a negative limit, which means none.
    if (limit < 0) return;
    const used = new Set([current.metadata.name, update.metadata.name, ...pods.map((p) => p.metadata.labels?.[REVISION_HASH])]);
    const idle = old.filter((r) => !used.has(r.metadata.name));
    const client = this.#x.client.resource(RESOURCES.controllerRevisions, set.metadata.namespace);
    for (const revision of idle.slice(0, Math.max(0, idle.length - limit)))
      await client.delete(revision.metadata.name, { preconditions: { uid: revision.metadata.uid } }).catch(ignoreNotFoundOrConflict);
  }
}
