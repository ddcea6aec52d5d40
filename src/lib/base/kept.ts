import { asBuffer, type Bytes } from "./bytes.ts";

/** This is the most that one small record keeps alive. Node's own slabs have 64 KiB, and a library must not change that size. */
const SLAB_BYTES = 8 * 1024;

/** Marks a slab, so that `keptBytes` recognises bytes that are already on one. */
const KEPT = Symbol("kept");
type Slab = ArrayBufferLike & { [KEPT]?: true };

/** Not a subclass of ArrayBuffer: its instances take longer to create than to fill. */
function newSlab(size: number): Slab {
  const slab: Slab = Buffer.allocUnsafeSlow(size).buffer;
  slab[KEPT] = true;
  return slab;
}

/** Bytes of one kind tend to be dropped together, so each kind has its own slabs. */
type Kind = "values" | "log" | "reads" | "connections";
const OPEN_SLABS: Partial<Record<Kind, { readonly slab: Slab; used: number }>> = {};

/**
 * Returns a buffer for long-lived bytes. It is not zeroed, so the caller must fill it completely. Node cuts all small buffers from shared
 * slabs: one long-lived record among a request's bytes keeps them all alive until the next full collection, and that only runs each time
 * memory outside the heap has grown by 64 MiB.
 */
export function keptRoom(size: number, kind: Kind = "values"): Buffer {
  if (size > SLAB_BYTES / 2) return Buffer.from(newSlab(size));
  let open = OPEN_SLABS[kind];
  if (open === undefined || open.used + size > SLAB_BYTES) {
    open = { slab: newSlab(SLAB_BYTES), used: 0 };
    OPEN_SLABS[kind] = open;
  }
  const room = Buffer.from(open.slab, open.used, size);
  open.used += size;
  return room;
}

/** Returns the bytes unchanged if they are already on a kept slab, or else a copy: a view would keep its whole socket chunk in memory. */
export function keptBytes(bytes: Bytes, kind?: Kind): Buffer {
  if ((bytes.buffer as Slab)[KEPT]) return asBuffer(bytes);
  const copy = keptRoom(bytes.length, kind);
  copy.set(bytes);
  return copy;
}
