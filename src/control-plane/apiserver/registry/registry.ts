import { conflict, type KubeObject, MODIFIED, notFound, StatusError } from "../../../kube/meta/index.ts";
import type { Identifiers } from "../../../lib/host/index.ts";
import { isUnavailable } from "../../../store/etcd/api/index.ts";
import type { CachedObject, ObjectStore, Stored } from "../storage/index.ts";
import { SharedParts } from "./crowds.ts";
import { keyOf } from "./keys.ts";
import { GENERATE_NAME_ATTEMPTS_MAX, UPDATE_ATTEMPTS_MAX, UPDATE_MS_MAX } from "./limits.ts";
import { SYSTEM_IDENTIFIERS } from "./names.ts";
import { decodeAndConvert, getStorageCodec, storedObject } from "./objects.ts";
import { prepareNew } from "./prepare.ts";
import { groupResource, taken } from "./refusals.ts";
import type { Lost, RowHooks, Saved, Target, Writer } from "./types.ts";
import { attempt, type Change, Write, type WriteParts } from "./write.ts";
import { WriteQueues } from "./write-queues.ts";
import type { TalliedWriter } from "./write-tally.ts";

type Recent = (key: string) => CachedObject | undefined;
interface Outcome {
  readonly kind: string;
  readonly object: KubeObject;
}
type Once<T> = (found: Stored | undefined) => Promise<T | Lost>;
export interface NewObject {
  readonly target: Target;
  /** Whole, in the stored version. It is completed in place. */
  readonly object: KubeObject;
}
interface RegistryOptions {
  /** By "group/resource". */
  readonly hooks?: ReadonlyMap<string, RowHooks>;
  /** What is stored as it was a moment ago, where that is at hand. */
  readonly recent?: Recent;
  readonly ids?: Identifiers;
}

/** Reads and writes objects of all kinds as Kubernetes does; differences are in the row's strategy. Objects are in the storage version. */
export class Registry {
  readonly store: ObjectStore;
  readonly ids: Identifiers;
  readonly #hooks: ReadonlyMap<string, RowHooks>;
  readonly #recent: Recent;
  readonly #turns: WriteQueues;
  readonly #shared = new SharedParts();
  constructor(store: ObjectStore, { hooks = new Map(), recent = () => undefined, ids = SYSTEM_IDENTIFIERS }: RegistryOptions = {}) {
    this.store = store;
    this.ids = ids;
    this.#hooks = hooks;
    this.#recent = recent;
    this.#turns = new WriteQueues(store.clock);
  }
  hooksOf(target: Target): RowHooks | undefined {
    return this.#hooks.get(`${target.row.group}/${target.row.resource}`);
  }

  async get(target: Target): Promise<KubeObject> {
    const { found } = await this.store.get(keyOf(target));
    if (!found) throw notFound(groupResource(target), target.name);
    return decodeAndConvert(target.row, found);
  }

  /** Writes what the change makes of an object, again from what is stored then if another write was faster. */
  write(target: Target, change: Change, writer: Writer): Promise<Saved> {
    const write = new Write(target, change, writer);
    const parts: WriteParts = { store: this.store, hooks: this.hooksOf(target), shared: this.#shared, ids: this.ids };
    if (change.on === "nothing") return this.#create(write, parts);
    return this.onStored<Saved>(target, write.writer, (found) => {
      write.found = found;
      return attempt(write, parts);
    });
  }

  /**
   * Creates objects that come with a release, in one write; false if one of them is there, and then none is made. They are tested with their
   * release: here nothing is checked, and nothing reserved.
   */
  async createAll(objects: readonly NewObject[], writer: Writer): Promise<boolean> {
    const made = objects.map(async ({ target, object }) => {
      prepareNew(target, object, writer, { shared: this.#shared, ids: this.ids });
      return { key: keyOf(target), encoded: await getStorageCodec(target.row).encode(object) };
    });
    return this.store.createAll(await Promise.all(made));
  }

  /** If a generated name is taken, another one is tried. */
  async #create(write: Write, parts: WriteParts): Promise<Saved> {
    let outcome = await attempt(write, parts);
    for (let tries = 1; outcome.kind === "lost" && isGenerated(write) && tries < GENERATE_NAME_ATTEMPTS_MAX; tries++) {
      outcome = await attempt(write, parts, "prepare");
    }
    if (outcome.kind === "saved") return outcome;
    const { target } = write;
    const error = taken(target, write.object as KubeObject);
    if (!outcome.current || !storedObject(target, outcome.current).metadata.deletionTimestamp) throw error;
    throw new StatusError({ ...error.status, message: `object is being deleted: ${error.message}` });
  }

  /**
   * Computes a write from the stored object, and repeats it if another write was faster. Starts with the cached object: usually it is
   * current, and the write's own comparison detects if not. Results without a write are only returned for what is really stored.
   */
  async onStored<T extends Outcome>(target: Target, writer: TalliedWriter, compute: Once<T>): Promise<T> {
    const once: Once<T> = async (found) => {
      writer.work?.check();
      return compute(found);
    };
    const key = keyOf(target);
    const { clock } = this.store;
    const untilMs = clock.monotonicMs() + UPDATE_MS_MAX;
    let outcome = this.#turns.hasQueue(key) ? undefined : await this.#firstAttempt(key, writer, once);
    if (outcome !== undefined && outcome.kind !== "lost") return outcome as T;
    // The object that the lost attempt saw will be outdated after the other writers' turns.
    if (this.#turns.hasQueue(key)) outcome = undefined;
    const endTurn = await this.#turns.waitForTurn(key, writer.work?.signal);
    try {
      for (let tries = 1; tries < UPDATE_ATTEMPTS_MAX && clock.monotonicMs() < untilMs; tries++) {
        outcome = await (outcome === undefined ? this.#firstAttempt(key, writer, once) : once((outcome as Lost).current));
        if (outcome.kind !== "lost") return outcome as T;
      }
    } finally {
      endTurn();
    }
    throw conflict(groupResource(target), target.name, MODIFIED);
  }
  #firstAttempt<T extends Outcome>(key: string, writer: TalliedWriter, once: Once<T>): Promise<T | Lost> {
    const recent = this.#recent(key);
    return recent ? this.#onRecent(recent, writer, once) : this.store.get(key).then(({ found }) => once(found));
  }
  async #onRecent<T extends Outcome>(recent: CachedObject, { work, tally }: TalliedWriter, once: Once<T>): Promise<T | Lost> {
    let outcome: T | Lost | { readonly kind: "failed"; readonly error: unknown };
    try {
      outcome = await once(recent);
    } catch (error) {
      // Only a rejection based on the cached object is rechecked. If the write itself changed the revision, it would be computed twice.
      if (tally.mayBeStored || isUnavailable(error)) throw error;
      work?.check();
      outcome = { kind: "failed", error };
    }
    const wrote = "object" in outcome && outcome.object.metadata.resourceVersion !== String(recent.revision);
    if (outcome.kind === "lost" || wrote) return outcome as T | Lost;
    const { found } = await this.store.get(recent.key);
    // The cache does not know whether a value is to be encrypted anew.
    if (found?.revision !== recent.revision || found.isStale) return { kind: "lost", current: found };
    if ("error" in outcome) throw outcome.error;
    return outcome as T;
  }
}
const isGenerated = ({ wanted }: Write): boolean => !wanted?.metadata.name && !!wanted?.metadata.generateName;
