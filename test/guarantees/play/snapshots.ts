import { type ApiObject, RESOURCES } from "../../../src/kube/api/index.ts";
import { conditionsOf } from "../checker/final-state.ts";
import { isKind } from "../checker/history.ts";
import { imageOf, isDeleting, isReady, isWorkload, type Workload, wantedOf } from "../checker/objects.ts";
import type { Step } from "./steps.ts";
import type { User } from "./user.ts";

/** A blocked workload has no state to wait for. This pause is longer than a kubelet's delay, a late watch and a slow write together. */
const QUIET_MS = 15_000;
const WARNING = "DiffersFromKubernetes";
/** A warning on a workload explains the lines that differ only if they show the outcome of which it warns. */
const EXPLAINS: Readonly<Record<string, (theirs: readonly string[], ours: readonly string[]) => boolean>> = {
  StatefulSet: (theirs, ours) =>
    claimsIn(theirs).length > 0 && claimsIn(theirs).every((their) => claimsIn(ours).some((our) => isAsSafe(our, their))),
  Job: (theirs, ours) => theirs.some(isFailedByPolicy) && !ours.some((line) => line.includes("FailureTarget=True")),
  Deployment: (theirs) => theirs.some((line) => line.split(" ")[1] === "ReplicaSet"),
};
const KINDS = ["Deployment", "ReplicaSet", "StatefulSet", "Job", "Pod", "PersistentVolumeClaim"] as const;
const RANDOM_SUFFIX_LENGTH = 5;

/** Describes a history's objects whenever they have come to rest after a step. Each line begins with the number of its step. */
export class Snapshots {
  readonly lines: string[] = [];
  readonly #user: User;
  /** Holds the UIDs that each claim's name has had, because a claim that was replaced has lost its data. */
  readonly #claimUids = new Map<string, Set<string>>();
  #steps = 0;

  constructor(user: User) {
    this.#user = user;
  }
  async takeAfter(step: Step): Promise<void> {
    await step();
    await this.#waitForRest();
    const lines = [
      ...this.#objects()
        .filter(isCompared)
        .map((object) => this.#describe(object)),
      ...(await this.#warnings()),
    ];
    this.#steps++;
    this.lines.push(...lines.sort().map((line) => `${this.#steps} ${line}`));
  }

  #objects(): readonly ApiObject[] {
    return KINDS.flatMap((kind): readonly ApiObject[] => this.#user.all(kind));
  }
  #waitForRest(): Promise<void> {
    let last = { versions: "", atMs: this.#user.client.clock.monotonicMs() };
    return this.#user.until("the objects come to rest", () => {
      const objects = this.#objects();
      const now = { versions: objects.map(({ metadata }) => metadata.resourceVersion).join(), atMs: this.#user.client.clock.monotonicMs() };
      if (now.versions !== last.versions) last = now;
      return now.atMs - last.atMs >= QUIET_MS && !objects.some(isPending);
    });
  }
  async #warnings(): Promise<ReadonlySet<string>> {
    const { client, scope } = this.#user;
    const events = client.resource<ApiObject & { readonly involvedObject: { readonly kind: string } }>(RESOURCES.events, scope);
    const { items } = await this.#user.insist("list events", () => events.listAll({ fieldSelector: `type=Warning,reason=${WARNING}` }));
    return new Set(items.map(({ involvedObject }) => `${WARNING} ${involvedObject.kind}`));
  }
  #describe(object: ApiObject): string {
    const owners = (object.metadata.ownerReferences ?? []).map(({ kind }) => `of ${kind}`);
    return [object.kind, ...this.#factsOf(object), ...owners, isDeleting(object) && "deleting"].filter(Boolean).join(" ");
  }
  #factsOf(object: ApiObject): readonly unknown[] {
    const { name, uid } = object.metadata;
    if (isKind(object, "Pod")) return [stableNameOf(object), imageOf(object), object.status?.phase, isReady(object) && "ready"];
    if (isWorkload(object)) return [imageOf(object.spec.template), `wants ${wantedOf(object)}`, ...stableConditionsOf(object)];
    if (isKind(object, "Job")) {
      const { active = 0, succeeded = 0, failed = 0 } = object.status ?? {};
      return [`${active} active, ${succeeded} succeeded, ${failed} failed`, ...conditionsOf(object)];
    }
    const uids = (this.#claimUids.get(name) ?? new Set<string>()).add(uid);
    this.#claimUids.set(name, uids);
    return [name, `number ${uids.size}`];
  }
}

const isPending = (object: ApiObject): boolean =>
  !isDeleting(object) &&
  ((isKind(object, "Pod") && object.status?.phase === "Pending") ||
    (isWorkload(object) && object.status?.observedGeneration !== object.metadata.generation));

/** A Job's status counts its successes. Kubernetes may run more pods for them: see the exception `unseenStatus`. */
const isCompared = (object: ApiObject): boolean => !isKind(object, "Pod") || object.status?.phase !== "Succeeded";

/** Recreate reports the end of its old pods as progress only if it happens to see some of them go before the others. */
function stableConditionsOf(workload: Workload): readonly string[] {
  const isEmptied = isKind(workload, "Deployment") && workload.spec.strategy.type === "Recreate" && !workload.status?.replicas;
  return conditionsOf(workload).map((text) => (isEmptied ? text.replace("NewReplicaSetAvailable", "ReplicaSetUpdated") : text));
}

/** Leaves out hashes and random suffixes. A Job's index becomes N, because timing decides which pods a lower parallelism stops. */
function stableNameOf({ metadata: { name, ownerReferences } }: ApiObject): string {
  const owner = ownerReferences?.[0]?.kind;
  if (owner === "Job") return name.slice(0, -RANDOM_SUFFIX_LENGTH).replace(/\d/, "N");
  return owner === "StatefulSet" ? name : "";
}

/** Returns the lines that differ at the first step that has any, and whether Trimast had warned of such a difference by then. */
export function compareSnapshots(theirs: readonly string[], ours: readonly string[]) {
  const states = ours.filter((line) => !line.includes(WARNING));
  const [missing, surplus] = [without(theirs, states), without(states, theirs)];
  const step = Math.min(...[...missing, ...surplus].map((line) => Number.parseInt(line, 10)));
  const isOfStep = (line: string): boolean => line.startsWith(`${step} `);
  const [expected, actual] = [missing.filter(isOfStep), surplus.filter(isOfStep)];
  const isAnnounced = Object.entries(EXPLAINS).some(
    ([workload, explains]) => ours.includes(`${step} ${WARNING} ${workload}`) && explains(expected, actual),
  );
  return { expected, actual, isAnnounced };
}
const isFailedByPolicy = (line: string): boolean => line.includes("FailureTarget=True PodFailurePolicy");

interface ClaimLine {
  readonly name: string | undefined;
  readonly incarnation: number;
  /** These words name the claim's owners and its deletion. */
  readonly risks: readonly string[];
}
const claimsIn = (lines: readonly string[]): readonly ClaimLine[] =>
  lines.flatMap((line) => {
    const [, kind, name, , incarnation, ...risks] = line.split(" ");
    return kind === "PersistentVolumeClaim" ? [{ name, incarnation: Number(incarnation), risks }] : [];
  });
const isAsSafe = (our: ClaimLine, their: ClaimLine): boolean =>
  our.name === their.name && our.incarnation <= their.incarnation && our.risks.every((word) => their.risks.includes(word));

/** Equal lines count separately, because they stand for several pods. */
function without(lines: readonly string[], others: readonly string[]): readonly string[] {
  const left = [...lines];
  for (const line of others) if (left.includes(line)) left.splice(left.indexOf(line), 1);
  return left;
}
