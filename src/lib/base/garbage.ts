// Node.js allocates a buffer for each read from a socket or from the database, so these cannot be reused. V8 counts their bytes towards
// a full collection, but not towards the far cheaper one of the young generation, which would free them just as well.

/** With their copies, these bytes stay below the 16 MB by which V8 lets a small heap grow before a full collection. */
const GARBAGE_BYTES_MAX = 2 * 1024 * 1024;

let garbageBytes = 0;
let collectYoung: (() => void) | undefined;

/** Only a program that owns its process sets this. Without it, `noteGarbage` has no effect. */
export function setYoungCollector(collect: (() => void) | undefined): void {
  collectYoung = collect;
}

/** Reports a buffer that is about to be dropped. */
export function noteGarbage(bytes: number): void {
  garbageBytes += bytes;
  if (garbageBytes < GARBAGE_BYTES_MAX) return;
  garbageBytes = 0;
  collectYoung?.();
}
