import { check, VERIFY } from "./assert.ts";
import type { Bytes } from "./bytes.ts";

// V8 collects its whole heap whenever some tens of megabytes of buffers have been allocated, however briefly they lived. With large
// values that takes more CPU time than all other work, so buffers with a clear lifetime are reused. Only the owner of a buffer may
// release it. A buffer that is never released is collected like any other.

const KIB = 1024;
/** Smaller buffers are cheaper to cut from Node's own slabs. */
export const POOLED_BYTES_MIN = 8 * KIB;
/** The sizes of reused buffers in KiB, and how many of each stay through a full collection: 5 MiB in all. */
const KEPT_BY_SIZE = { 16: 128, 32: 8, 64: 12, 128: 2, 192: 0, 256: 1, 384: 0, 512: 1, 768: 0, 1024: 1 } as const;
/** Buffers of these sizes in MiB are reused too, but none of them stays. */
const LARGE_SIZES = [1.5, 2, 3, 4, 6, 8] as const;
/** Free buffers beyond those may take this much, over all sizes. */
export const SURPLUS_BYTES_MAX = 128 * KIB * KIB;
const OVERWRITTEN = 0xdb;

interface SizeClass {
  readonly bytes: number;
  readonly keptMax: number;
  readonly kept: Pooled[];
  /** Further free buffers, which the next full collection removes unless they are in demand. */
  surplus: WeakRef<Pooled[]> | undefined;
  /** Borrowing reads no clock, so the next call of `holdFreeBuffers` fills in the time. */
  lastBorrowedMs: number | "recently";
}
interface Pooled {
  readonly buffer: Buffer;
  readonly sizeClass: SizeClass;
  isFree: boolean;
}

const CLASSES = [...Object.entries(KEPT_BY_SIZE), ...LARGE_SIZES.map((mib) => [mib * KIB, 0] as const)].map(
  ([kib, keptMax]): SizeClass => ({
    bytes: Number(kib) * KIB,
    keptMax,
    kept: [],
    surplus: undefined,
    lastBorrowedMs: Number.NEGATIVE_INFINITY,
  }),
);
const BY_MEMORY = new WeakMap<ArrayBufferLike, Pooled>();
let overwrites = VERIFY;

/** For tests and simulations: a reader that comes after a release then sees garbage every time, and not only under load. */
export function overwriteReleasedBuffers(): void {
  overwrites = true;
}

/** Free buffers of the sizes that were borrowed in the last `withinMs` survive full collections while the caller keeps the result. */
export function holdFreeBuffers(nowMs: number, withinMs: number): readonly unknown[] {
  const isInDemand = (sizeClass: SizeClass): boolean => {
    if (sizeClass.lastBorrowedMs === "recently") sizeClass.lastBorrowedMs = nowMs;
    return nowMs - sizeClass.lastBorrowedMs <= withinMs;
  };
  return CLASSES.filter(isInDemand).map(surplusOf);
}

function surplusOf(sizeClass: SizeClass): Pooled[] {
  const existing = sizeClass.surplus?.deref();
  if (existing !== undefined) return existing;
  const created: Pooled[] = [];
  sizeClass.surplus = new WeakRef(created);
  return created;
}

function classFor(bytes: number): SizeClass | undefined {
  for (const sizeClass of CLASSES) if (bytes <= sizeClass.bytes) return sizeClass;
  return undefined;
}

/** Returns a buffer of at least this size. It is not zeroed. */
export function borrowBuffer(bytes: number): Buffer {
  const sizeClass = classFor(bytes);
  if (sizeClass === undefined) return Buffer.allocUnsafeSlow(bytes);
  sizeClass.lastBorrowedMs = "recently";
  const free = sizeClass.kept.pop() ?? sizeClass.surplus?.deref()?.pop();
  if (free !== undefined) {
    free.isFree = false;
    return free.buffer;
  }
  const buffer = Buffer.allocUnsafeSlow(sizeClass.bytes);
  BY_MEMORY.set(buffer.buffer, { buffer, sizeClass, isFree: false });
  return buffer;
}

/** Returns a buffer of exactly this size, which is borrowed unless it is small. It is not zeroed. */
export const borrowExactly = (bytes: number): Buffer =>
  bytes < POOLED_BYTES_MIN ? Buffer.allocUnsafe(bytes) : borrowBuffer(bytes).subarray(0, bytes);

/** Releases the whole buffer that `bytes` is a view of. It does nothing if that was not borrowed. */
export function releaseBuffer(bytes: Bytes): void {
  const pooled = BY_MEMORY.get(bytes.buffer);
  if (pooled === undefined) return;
  check(!pooled.isFree, "a buffer is released once");
  pooled.isFree = true;
  if (overwrites) pooled.buffer.fill(OVERWRITTEN);
  const { sizeClass } = pooled;
  if (sizeClass.kept.length < sizeClass.keptMax) sizeClass.kept.push(pooled);
  else addSurplus(pooled);
}

function addSurplus(pooled: Pooled): void {
  const { sizeClass } = pooled;
  const total = CLASSES.reduce((sum, { bytes, surplus }) => sum + bytes * (surplus?.deref()?.length ?? 0), sizeClass.bytes);
  // Starting over also drops the sizes that are no longer in demand.
  if (total > SURPLUS_BYTES_MAX) for (const { surplus } of CLASSES) surplus?.deref()?.splice(0);
  surplusOf(sizeClass).push(pooled);
}
