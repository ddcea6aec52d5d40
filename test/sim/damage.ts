import type { Random } from "../../src/lib/base/index.js";
import { decodeBatchHeader, decodeSegmentHeader, saltSeed } from "../../src/store/wal/format.js";
import { pick } from "./weather.js";
import type { Node } from "./world.js";

/* What happens to the files of a node whose process is down. Each function returns what it did, or undefined if it had nothing to harm. */

const SECTOR = 512;
const PAGE = 4096;

export interface Circumstances {
  readonly random: Random;
  /** The process stopped cleanly, so the record knows where the log ended. */
  readonly isClean: boolean;
}
export type Harm = (node: Node, at: Circumstances) => string | undefined;

const segmentsOf = (node: Node): readonly string[] => node.disk.paths().filter((path) => /^wal\/[0-9a-f]+\.wal$/.test(path));

/** Where the batches of a segment lie, without the hint. */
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

/** A synced write that vanishes without a trace from the end of a log that was not closed cannot be seen by anyone. */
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

/** It then looks exactly like a write that a power cut tore. */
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

/** One batch's first sector holds another batch's, or what was there before. */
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

/** A file that is shorter than its header says is a proven loss. */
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
  // One copy of the record stays.
  if (bytes === undefined || one === undefined || other === undefined || Buffer.compare(one, other) !== 0) return undefined;
  if (random.chance(1, 2)) node.disk.place(path, undefined);
  else node.disk.flip(path, random.below(bytes.length), 1 << random.below(8));
  return `${path} is damaged or missing`;
};

/** Also for a node that runs: the damage shows when the pair is read. */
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
