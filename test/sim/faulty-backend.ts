import type { Bytes } from "../../src/lib/base/index.js";
import { DiskError } from "../../src/lib/host/index.js";
import { type Backend, BackendDamaged, type MemoryStore, type SpaceKey } from "../../src/store/backend/index.js";

/** What is wrong with a node's stored state. It outlives the node's processes. */
export class StoreFaults {
  /** Pairs whose checksum fails. */
  readonly damagedKeys = new Set<SpaceKey>();
  /** A file that every open needs is damaged. */
  isUnopenable = false;
  /** It fell back to an older checkpoint, or lost a pair, and reads well. */
  isIncomplete = false;
  /** The disk spoils every state that is written to it. */
  spoilsNewStates = false;
  /** The present process has read a damaged pair. */
  wasNoticed = false;
  /** Reads, or writes, that will fail with an error of the machine. */
  failingReads = 0;
  failingWrites = 0;

  get isDamaged(): boolean {
    return this.isUnopenable || this.isIncomplete || this.damagedKeys.size > 0;
  }

  /** The files were replaced. */
  forgetDamage(): void {
    this.damagedKeys.clear();
    this.isUnopenable = false;
    this.isIncomplete = false;
    this.wasNoticed = false;
  }
}

/** Named steps at which a world may strike. */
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
