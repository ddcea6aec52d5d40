import type { Random } from "../../src/lib/base/index.ts";
import { decodeBatchHeader, decodeSegmentHeader, saltSeed } from "../../src/store/wal/format.ts";
import { pick } from "./weather.ts";
import type { Node } from "./world.ts";

/* Corrupts the files of a stopped node. Each function describes what it did, or returns undefined if it found nothing to damage. */

const SECTOR = 512;
const PAGE = 4096;

export interface Circumstances {
  readonly random: Random;
  /** The process stopped cleanly, so the hard state file records where the WAL ended. */
  readonly isClean: boolean;
}
export type Harm = (node: Node, at: Circumstances) => string | undefined;

const segmentsOf = (node: Node): readonly string[] => node.disk.paths().filter((path) => /^wal\/[0-9a-f]+\.wal$/.test(path));

/** Returns the byte ranges of a segment's batches, excluding the hint. */
function batchesOf(node: Node, path: string): readonly { readonly from: number; readonly to: number }[] {
  const bytes = node.disk.peek(path) ?? new Uint8Array(0);
  const outcome = decodeSegmentHeader(bytes.subarray(0, SECTOR));
  if (outcome.kind !== "ok") return [];
  const batches = [];
  for (let from = PAGE; from < bytes.length; from += SECTOR) {
    const header = decodeBatchHeader(bytes.subarray(from, from + SECTOR), saltSeed(outcome.header.salt));
    if (header !== undefined && !header.hint) batches.push({ from, to: from + 80 + header.payloadBytes });
  }
  return batches;
}

/** After a crash, no implementation could detect that the WAL's last batch vanished completely, so that fault is not injected. */
function wouldBeSeen(node: Node, path: string, upTo: number, { isClean }: Circumstances): boolean {
  return isClean || path !== segmentsOf(node).at(-1) || upTo <= (batchesOf(node, path).at(-1)?.from ?? 0);
}

function inSegment(harm: (node: Node, path: string, at: Circumstances) => string | undefined): Harm {
  return (node, at) => {
    const segments = segmentsOf(node);
    const path = at.random.chance(1, 2) ? segments.at(-1) : pick(at.random, segments);
    return path === undefined ? undefined : harm(node, path, at);
  };
}

export const flipLastBatch: Harm = (node, { random }) => {
  const path = segmentsOf(node).at(-1);
  const last = path === undefined ? undefined : batchesOf(node, path).at(-1);
  if (path === undefined || last === undefined) return undefined;
  node.disk.flip(path, last.from + random.below(last.to - last.from), 1 << random.below(8));
  return `a bit flips in the last batch of ${path}`;
};

/** The result is indistinguishable from a write torn by a power failure. */
export const zeroEndOfLastBatch: Harm = (node) => {
  const path = segmentsOf(node).at(-1);
  const last = path === undefined ? undefined : batchesOf(node, path).at(-1);
  if (path === undefined || last === undefined || last.to - last.from <= SECTOR) return undefined;
  node.disk.overwrite(path, last.from + SECTOR, new Uint8Array(SECTOR));
  return `a sector of the last batch of ${path} reads as zeroes`;
};

const flipBit = inSegment((node, path, { random }) => {
  const offset = random.below((batchesOf(node, path).at(-1)?.to ?? PAGE) + 2 * SECTOR);
  if (offset >= (node.disk.peek(path)?.length ?? 0)) return undefined;
  node.disk.flip(path, offset, 1 << random.below(8));
  return `a bit flips at ${offset} of ${path}`;
});

const zeroPage = inSegment((node, path, at) => {
  const end = batchesOf(node, path).at(-1)?.from ?? 0;
  const offset = (at.random.chance(1, 2) ? end : at.random.below(end + 1)) & -PAGE;
  if (!wouldBeSeen(node, path, offset + PAGE, at)) return undefined;
  node.disk.overwrite(path, offset, new Uint8Array(PAGE));
  return `the page at ${offset} of ${path} reads as zeroes`;
});

/** Simulates a misdirected or lost write: a batch's first sector is replaced by another batch's, or by zeroes. */
const misplaceWrite = inSegment((node, path, at) => {
  const batches = batchesOf(node, path);
  const [target, source] = [pick(at.random, batches), pick(at.random, batches)];
  if (target === undefined || !wouldBeSeen(node, path, target.from + SECTOR, at)) return undefined;
  const bytes = source === target ? undefined : node.disk.peek(path)?.subarray(source.from, source.from + SECTOR);
  node.disk.overwrite(path, target.from, bytes ?? new Uint8Array(SECTOR));
  return `the write at ${target.from} of ${path} is ${bytes === undefined ? "lost" : "overwritten by a misdirected one"}`;
});

export const removeSegment = inSegment((node, path) => {
  node.disk.place(path, undefined);
  return `${path} is missing`;
});

const cutSegment = inSegment((node, path, { random }) => {
  const bytes = node.disk.peek(path) ?? new Uint8Array(0);
  node.disk.place(path, bytes.subarray(0, random.below(bytes.length + 1)));
  return `${path} is cut short`;
});

/** The segment ends up shorter than its header says, so the member knows for certain that it lost entries. */
export const cutLastBatch: Harm = (node) => {
  const path = segmentsOf(node).at(-1);
  const last = path === undefined ? undefined : batchesOf(node, path).at(-1);
  if (path === undefined || last === undefined) return undefined;
  node.disk.place(path, node.disk.peek(path)?.subarray(0, last.from));
  return `${path} ends before its last batch`;
};

const removeLog: Harm = (node) => {
  node.disk.place("wal", undefined);
  return "the log's folder is missing";
};

const harmSmallFile: Harm = (node, { random }) => {
  const path = pick(random, ["promise.1", "promise.2", "wal/founders"]);
  const [bytes, one, other] = [path, "promise.1", "promise.2"].map((each) => node.disk.peek(each));
  // At least one intact copy of the hard state file must remain.
  if (bytes === undefined || one === undefined || other === undefined || Buffer.compare(one, other) !== 0) return undefined;
  if (random.chance(1, 2)) node.disk.place(path, undefined);
  else node.disk.flip(path, random.below(bytes.length), 1 << random.below(8));
  return `${path} is damaged or missing`;
};

/** This also works on a running node, which detects the corruption when it reads the key. */
export const damagePair: Harm = ({ store, faults }, { random }) => {
  if (store.pairs.size === 0) return undefined;
  faults.damagedKeys.add(pick(random, [...store.pairs.keys()]));
  return "a stored pair is damaged";
};

export const damageDatabase: Harm = ({ faults }) => {
  faults.isUnopenable = true;
  return "the database cannot be opened";
};

const removeState: Harm = ({ store, faults }) => {
  Object.assign(store, { pairs: new Map(), meta: undefined });
  faults.forgetDamage();
  return "the state's folder is missing";
};

export const HARMS: readonly Harm[] = [
  ...[flipLastBatch, zeroEndOfLastBatch, flipBit, flipBit, zeroPage, zeroPage, misplaceWrite, removeSegment, cutSegment, removeLog],
  ...[harmSmallFile, damagePair, damagePair, damageDatabase, removeState, removeState],
];

/** A copy of a node's whole directory. */
export interface Copy {
  readonly files: ReadonlyMap<string, Uint8Array | undefined>;
  readonly state: Pick<Node["store"], "pairs" | "meta">;
}
export const EMPTY_COPY: Copy = { files: new Map(), state: { pairs: new Map(), meta: undefined } };

export const copyOf = ({ disk, store }: Node): Copy => ({
  files: new Map(disk.paths().map((path) => [path, disk.peek(path)])),
  state: { pairs: new Map(store.pairs), meta: store.meta },
});

export function putStateBack({ store, faults }: Node, { state }: Copy): void {
  Object.assign(store, { pairs: new Map(state.pairs), meta: state.meta });
  faults.forgetDamage();
}

export function putBack(node: Node, copy: Copy): void {
  for (const path of node.disk.paths()) node.disk.place(path, undefined);
  for (const [path, bytes] of copy.files) node.disk.place(path, bytes);
  putStateBack(node, copy);
}
