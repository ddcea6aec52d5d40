import type { Bytes } from "../../../lib/base/index.ts";
import { DiskError } from "../../../lib/host/index.ts";
import { BackendDamaged, createMemoryBackend } from "../../backend/index.ts";
import type { Backend, BackendSnapshot, CheckpointMeta, Replacement, Space, SpaceKey } from "../../backend/types.ts";
import { StoreContradiction } from "../../mvcc/index.ts";
import { EtcdError } from "../api/index.ts";
import type { MemberDeps } from "./options.ts";

// A store member keeps its key-value state in a backend (LevelDB). The MVCC store sits on top: it has an index in memory, and reads its
// records from the backend. If the backend's files are damaged, the member can get a new state as a Raft snapshot from a peer. This file
// detects such damage, and swaps the backend while the member runs.

/**
 * Returns whether an error shows that the stored state is damaged. The backend throws `BackendDamaged` if it cannot read its
 * files, for example because of a wrong checksum. The MVCC store throws `StoreContradiction` if its records are readable but
 * contradict each other, for example because a LevelDB table file is missing.
 */
export const isCorruptionError = (error: unknown): error is Error => error instanceof BackendDamaged || error instanceof StoreContradiction;

/** Damage affects only this member, so clients get an error that makes them try another member. */
export const toClientError = (error: unknown): unknown => (isCorruptionError(error) ? new EtcdError("unhealthy", { cause: error }) : error);

/** These read errors are transient, and do not indicate a problem with the disk. */
const TRANSIENT_ERROR_CODES: ReadonlySet<string> = new Set(["EMFILE", "ENFILE", "ENOMEM"]);

/**
 * The condition of the member's key-value state:
 * - "sound": the state is intact and usable.
 * - "replacing": a snapshot is being installed.
 * - "lost": there is no usable state, and the member waits for a snapshot.
 */
export type StateCondition = "sound" | "replacing" | "lost";

type Pairs = readonly (readonly [SpaceKey, Bytes])[];

/**
 * Wraps the member's current backend. Every read goes through it, so damage is always reported, even if a caller swallows the error.
 *
 * A damaged backend is replaced in three steps:
 * 1. `markDamaged` declares the state lost.
 * 2. `closeIfDamaged` closes the files but leaves them in place, so that an operator can still repair them.
 * 3. When a snapshot begins to arrive, `quarantineIfDamaged` renames the files and opens an empty backend.
 */
export class StateStore implements Backend {
  readonly #deps: Pick<MemberDeps, "openBackend" | "discardBackend">;
  #backend: Backend;
  #condition: StateCondition = "sound";
  #isDamaged = false;
  /** True if the damaged files were renamed, but opening an empty backend failed. The next attempt then skips the renaming. */
  #canSkipRenaming = false;
  #isClosed = false;
  /**
   * Incremented whenever the state is replaced or lost. A reader remembers the version at which it began, so that it can tell when the
   * state has changed underneath it. For example, the MVCC index of the old state must not read records of the new one.
   */
  #stateVersion = 0;
  /** Called for damage and for disk errors, before the caller sees the error. */
  onFailure: (error: Error) => void = () => {};

  constructor(deps: Pick<MemberDeps, "openBackend" | "discardBackend">, backend: Backend) {
    this.#deps = deps;
    this.#backend = backend;
  }

  /** Creates a store in place of a backend that could not be opened or loaded. */
  static damaged(deps: Pick<MemberDeps, "openBackend" | "discardBackend">): StateStore {
    const store = new StateStore(deps, createMemoryBackend());
    store.markDamaged();
    return store;
  }

  get condition(): StateCondition {
    return this.#condition;
  }
  /** True if the files are damaged and have not been quarantined yet. */
  get isDamaged(): boolean {
    return this.#isDamaged;
  }
  markDamaged(): void {
    this.#isDamaged = true;
    this.setCondition("lost");
  }
  setCondition(condition: StateCondition): void {
    if (condition !== "sound") this.#stateVersion++;
    this.#condition = condition;
  }

  /** Closes a damaged backend. An empty in-memory backend stands in until `quarantineIfDamaged` opens a new one. */
  async closeIfDamaged(): Promise<void> {
    if (!this.#isDamaged) return;
    const damaged = this.#backend;
    this.#backend = createMemoryBackend();
    await damaged.close();
  }

  /** Moves the damaged files aside by renaming them (`discardBackend`), and opens an empty backend. It can be retried after a failure. */
  async quarantineIfDamaged(): Promise<void> {
    if (!this.#isDamaged) return;
    await this.closeIfDamaged();

    if (!this.#canSkipRenaming) await this.#deps.discardBackend();
    const empty = await this.#deps.openBackend().catch((error: unknown) => {
      // If the newly created files are damaged too, the next attempt must rename them as well.
      this.#canSkipRenaming = !isCorruptionError(error);
      throw error;
    });
    this.#canSkipRenaming = false;

    if (this.#isClosed) {
      await empty.close();
      throw new EtcdError("stopped");
    }
    this.#backend = empty;
    this.#isDamaged = false;
  }

  /**
   * Returns the key space in which the MVCC store keeps its records, as an object with `get`, `put` and `delete`. The MVCC store
   * reads only records that its index refers to, so a missing record means that the state is damaged.
   */
  recordSpace(): Space {
    const stateVersion = this.#stateVersion;
    const checkVersion = (): void => {
      if (stateVersion !== this.#stateVersion) throw new EtcdError("unhealthy");
    };
    return {
      get: (key) => {
        checkVersion();
        const record = this.get(key);
        if (record !== undefined) return record;
        throw this.#reportFailure(new BackendDamaged(`record ${Buffer.from(key, "latin1").toString("hex")} is missing`));
      },
      packOf: (key) => {
        checkVersion();
        try {
          return this.#backend.packOf?.(key);
        } catch (error) {
          throw this.#reportFailure(error);
        }
      },
      put: (key, value) => this.#backend.put(key, value),
      reserve: (key, bytes) => this.#backend.reserve?.(key, bytes),
      delete: (key) => this.#backend.delete(key),
    };
  }

  get checkpointed(): CheckpointMeta | undefined {
    return this.#backend.checkpointed;
  }
  get(key: SpaceKey): Bytes | undefined {
    try {
      return this.#backend.get(key);
    } catch (error) {
      throw this.#reportFailure(error);
    }
  }
  put(key: SpaceKey, value: Bytes): void {
    this.#backend.put(key, value);
  }
  delete(key: SpaceKey): void {
    this.#backend.delete(key);
  }
  pendingBytes(): number {
    return this.#backend.pendingBytes();
  }
  checkpoint(meta: CheckpointMeta): Promise<void> {
    return this.#withFailureReporting(() => this.#backend.checkpoint(meta));
  }
  scan(range: { readonly from: SpaceKey; readonly to: SpaceKey }): AsyncIterable<Pairs> {
    return this.#iterateWithFailureReporting(() => this.#backend.scan(range), this.#stateVersion);
  }
  async snapshot(): Promise<BackendSnapshot> {
    if (this.#condition !== "sound") throw new EtcdError("unhealthy");
    const stateVersion = this.#stateVersion;
    const snapshot = await this.#withFailureReporting(() => this.#backend.snapshot());
    return {
      meta: snapshot.meta,
      pairs: () => this.#iterateWithFailureReporting(() => snapshot.pairs(), stateVersion),
      release: () => snapshot.release(),
    };
  }
  async beginReplace(): Promise<Replacement> {
    await this.quarantineIfDamaged();
    return this.#backend.beginReplace();
  }
  sizeBytes(): Promise<number> {
    return this.#backend.sizeBytes();
  }
  defragment(): Promise<void> {
    return this.#withFailureReporting(() => this.#backend.defragment());
  }
  close(): Promise<void> {
    this.#isClosed = true;
    return this.#backend.close();
  }

  async #withFailureReporting<T>(run: () => Promise<T>): Promise<T> {
    const stateVersion = this.#stateVersion;
    try {
      return await run();
    } catch (error) {
      throw this.#reportFailure(error, stateVersion);
    }
  }

  async *#iterateWithFailureReporting(open: () => AsyncIterable<Pairs>, stateVersion: number): AsyncIterable<Pairs> {
    try {
      yield* open();
    } catch (error) {
      throw this.#reportFailure(error, stateVersion);
    }
  }

  /** Calls `onFailure` for damage and disk errors, and returns the error to throw. */
  #reportFailure(error: unknown, stateVersionAtStart = this.#stateVersion): unknown {
    // An error from contents that have since been replaced or lost says nothing about the current ones, so the caller may retry.
    if (stateVersionAtStart !== this.#stateVersion) return new EtcdError("unhealthy", { cause: error });

    const isLastingDiskError = error instanceof DiskError && !TRANSIENT_ERROR_CODES.has(error.code);
    if (isCorruptionError(error) || isLastingDiskError) this.onFailure(error);
    return error;
  }
}
