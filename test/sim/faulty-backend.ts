import type { Bytes } from "../../src/lib/base/index.ts";
import { DiskError } from "../../src/lib/host/index.ts";
import { type Backend, BackendDamaged, type MemoryStore, type SpaceKey } from "../../src/store/backend/index.ts";

/** The faults injected into a node's backend. They survive restarts of the node. */
export class StoreFaults {
  /** Pairs whose checksum fails. */
  readonly damagedKeys = new Set<SpaceKey>();
  /** A file that every open needs is damaged. */
  isUnopenable = false;
  /** The backend reads without errors, but has reverted to an older checkpoint or lost a key. */
  isIncomplete = false;
  /** The disk corrupts every snapshot that is installed on it. */
  spoilsNewStates = false;
  /** The present process has read a damaged pair. */
  wasNoticed = false;
  /** This many of the next reads fail with EIO, and of the next writes with ENOSPC. */
  failingReads = 0;
  failingWrites = 0;

  get isDamaged(): boolean {
    return this.isUnopenable || this.isIncomplete || this.damagedKeys.size > 0;
  }

  /** Call this after the backend's files have been replaced. */
  forgetDamage(): void {
    this.damagedKeys.clear();
    this.isUnopenable = false;
    this.isIncomplete = false;
    this.wasNoticed = false;
  }
}

/** The points of a snapshot installation at which the simulator can inject a fault. */
export type BackendStep = "beginReplace" | "replaced";

type Pairs = readonly (readonly [SpaceKey, Bytes])[];

/** A memory backend that fails as LevelDB's does. */
export function withFaults(backend: Backend, store: MemoryStore, faults: StoreFaults, reached: (step: BackendStep) => void): Backend {
  const failRead = (): void => {
    if (faults.failingReads <= 0) return;
    faults.failingReads--;
    throw new DiskError("EIO", "backend", "read");
  };
  const failWrite = (): void => {
    if (faults.failingWrites <= 0) return;
    faults.failingWrites--;
    throw new DiskError("ENOSPC", "backend", "write");
  };
  const verify = (key: SpaceKey): void => {
    if (!faults.damagedKeys.has(key) || !store.pairs.has(key)) return;
    faults.wasNoticed = true;
    throw new BackendDamaged(`checksum of ${JSON.stringify(key)} does not match`);
  };
  async function* verified(batches: AsyncIterable<Pairs>): AsyncIterable<Pairs> {
    failRead();
    for await (const pairs of batches) {
      for (const [key] of pairs) verify(key);
      yield pairs;
    }
  }
  faults.wasNoticed = false;
  failRead();
  if (faults.isUnopenable) throw new BackendDamaged("the manifest does not match its checksum");
  const plain = {
    get: backend.get,
    scan: backend.scan,
    snapshot: backend.snapshot,
    checkpoint: backend.checkpoint,
    begin: backend.beginReplace,
  };
  return Object.assign(backend, {
    get: (key) => {
      verify(key);
      return plain.get.call(backend, key);
    },
    scan: (range) => verified(plain.scan.call(backend, range)),
    snapshot: async () => {
      const snapshot = await plain.snapshot.call(backend);
      return { ...snapshot, pairs: () => verified(snapshot.pairs()) };
    },
    checkpoint: async (meta) => {
      failWrite();
      await plain.checkpoint.call(backend, meta);
    },
    beginReplace: async () => {
      reached("beginReplace");
      failWrite();
      const replacement = await plain.begin.call(backend);
      return {
        abandon: () => replacement.abandon(),
        put: async (pairs) => {
          failWrite();
          await replacement.put(pairs);
        },
        commit: async (meta) => {
          await replacement.commit(meta);
          faults.forgetDamage();
          if (faults.spoilsNewStates) for (const key of store.pairs.keys()) faults.damagedKeys.add(key);
          reached("replaced");
        },
      };
    },
  } satisfies Partial<Backend>);
}
