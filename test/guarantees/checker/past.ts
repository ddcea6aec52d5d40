import type { ApiObject, Pod } from "../../../src/kube/api/index.ts";
import { type Change, type History, isKind, type Kind, type Kinds, revisionOf, scopeOf } from "./history.ts";
import { disruptionOf, isActive, isAvailable, isDeleting, isReady, isRolledOut, type Workload } from "./objects.ts";

/** All versions of one object, up to the revision that is being judged. */
export interface Life<T extends ApiObject = ApiObject> {
  readonly first: Change<T>;
  readonly changes: Change<T>[];
  now: T;
  before: T | undefined;
  isGone: boolean;
  /** The change that began its deletion. */
  deletion?: Change<T>;
  /** When a pod last failed, lost its readiness, or was deleted by anything but its controller. */
  harmedMs?: number;
}
export const isLiving = (life: Life): boolean => life.deletion === undefined;
export const existing = <T extends ApiObject>(lives: readonly Life<T>[]): readonly T[] =>
  lives.filter((life) => !life.isGone).map((life) => life.now);

/** The cluster at one revision, with the earlier states that a controller's cache may still show. */
export class Past {
  nowMs = 0;
  readonly #lagMs: number;
  readonly #deletedByUser: ReadonlySet<string>;
  readonly #byUid = new Map<string, Life>();
  readonly #byScope = new Map<string, Life[]>();

  constructor({ lagMs, deletedByUser }: History) {
    this.#lagMs = lagMs;
    this.#deletedByUser = new Set(deletedByUser);
  }

  apply(change: Change): Life {
    const { object, type, atMs } = change;
    const life = this.#byUid.get(object.metadata.uid) ?? this.#add(change);
    const wasLiving = isLiving(life);
    this.nowMs = atMs;
    life.before = life.changes.at(-1)?.object;
    life.now = object;
    life.isGone = type === "DELETED";
    life.changes.push(change);
    if (life.isGone || isDeleting(object)) life.deletion ??= change;
    if (wasLiving && isKind(object, "Pod") && this.#isHarm(life as Life<Pod>)) life.harmedMs = atMs;
    return life;
  }
  #add(first: Change): Life {
    const life: Life = { first, changes: [], now: first.object, before: undefined, isGone: false };
    this.#byUid.set(first.object.metadata.uid, life);
    this.#byScope.set(scopeOf(life.now), [...this.around(life), life]);
    return life;
  }
  #isHarm(pod: Life<Pod>): boolean {
    if (!isLiving(pod)) return this.isDeletedOnRequest(pod) || disruptionOf(pod.now) !== undefined;
    return !isActive(pod.now) || (pod.before !== undefined && isReady(pod.before) && !isReady(pod.now));
  }

  byUid(uid: string | undefined): Life | undefined {
    return this.#byUid.get(uid ?? "");
  }
  /** Returns the objects that share a scope with `life`, also those that are gone. */
  around(life: Life): readonly Life[] {
    return this.#byScope.get(scopeOf(life.now)) ?? [];
  }
  /** Without `near`, it searches the whole cluster. */
  all<K extends Kind>(kind: K, near?: Life): readonly Life<Kinds[K]>[] {
    const lives = near === undefined ? [...this.#byUid.values()] : this.around(near);
    return lives.filter((life): life is Life<Kinds[K]> => life.now.kind === kind);
  }
  owner<K extends Kind>(kind: K, life: Life | undefined): Life<Kinds[K]> | undefined {
    const reference = life?.now.metadata.ownerReferences?.find((each) => each.controller && each.kind === kind);
    return this.byUid(reference?.uid) as Life<Kinds[K]> | undefined;
  }
  owned<K extends Kind>(kind: K, owner: Life): readonly Life<Kinds[K]>[] {
    return this.all(kind, owner).filter(({ now }) => now.metadata.ownerReferences?.some(({ uid }) => uid === owner.now.metadata.uid));
  }

  isRecent(atMs: number | undefined): boolean {
    return atMs !== undefined && this.nowMs - atMs <= this.#lagMs;
  }
  /** Returns whether a controller that acts at one of these times may not know what happened at the other. */
  areClose(a: Change, b: Change): boolean {
    return Math.abs(a.atMs - b.atMs) <= this.#lagMs;
  }
  mayLookUnavailable(pod: Life<Pod>, minReadySeconds: number | undefined): boolean {
    return this.recent(pod).some((version) => !isDeleting(version) && !isAvailable(version, minReadySeconds, this.nowMs - this.#lagMs));
  }
  /** Returns the versions that a cache may show now. */
  recent<T extends ApiObject>({ changes }: Life<T>): readonly T[] {
    return changes
      .filter(({ type }, i) => type !== "DELETED" && this.isRecent(changes[i + 1]?.atMs ?? this.nowMs))
      .map(({ object }) => object);
  }
  /** Returns whether the user deleted the object or its namespace. */
  isDeletedOnRequest(life: Life): boolean {
    return this.#deletedByUser.has(life.now.metadata.uid) || !this.all("Namespace", life).every(isLiving);
  }
  /** A controller cannot know at once that a pod was harmed, so that pod still counts for a while. */
  seemsAvailable(pod: Life<Pod>, minReadySeconds: number | undefined): boolean {
    const versions = this.isRecent(pod.harmedMs) ? this.recent(pod) : existing([pod]);
    return versions.some((version) => isAvailable(version, minReadySeconds, this.nowMs));
  }
  /** Returns the pod's living controller, unless something else explains the pod's deletion. */
  deleter<K extends Kind>(kind: K, pod: Life<Pod>): Life<Kinds[K]> | undefined {
    const owner = this.owner(kind, pod);
    return owner !== undefined && isLiving(owner) && !this.isRecent(pod.harmedMs) && isActive(pod.before ?? pod.now) ? owner : undefined;
  }
}

export const versionsOf = <T extends ApiObject>(life: Life<T>): readonly T[] => life.changes.map(({ object }) => object);
/** Returns the versions on which a controller may still act: it never goes back behind the generation that it has reported. */
export const inView = <T extends Workload>(life: Life<T>): readonly T[] =>
  versionsOf(life).filter(({ metadata }) => (metadata.generation ?? 0) >= (life.now.status?.observedGeneration ?? 0));
/** Returns the versions since the last finished rollout, beginning with the one that reported it. */
export function sinceRolledOut<T extends Workload>(life: Life<T>): readonly T[] {
  const versions = versionsOf(life);
  return versions.slice(Math.max(0, versions.findLastIndex(isRolledOut)));
}
/** Returns whether the pod was part of a finished rollout, so that its controller knows that it became available. */
export const isEstablished = <T extends Workload>(pod: Life<Pod>, owner: Life<T>): boolean =>
  revisionOf(pod.first.object) < revisionOf(sinceRolledOut(owner)[0] ?? owner.now);
