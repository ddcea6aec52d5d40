import { closeSync, fstatSync, openSync, readSync } from "node:fs";
import type { ReadAt } from "./reader.ts";

/** A recording on disk; it is never read whole. */
export function openRecording(file: string): { readonly read: ReadAt; close(): void } {
  const descriptor = openSync(file, "r");
  const { size } = fstatSync(descriptor);
  return {
    read: (at, bytes) => {
      const buffer = Buffer.alloc(Math.max(0, Math.min(bytes, size - at)));
      let filled = 0;
      while (filled < buffer.length) {
        const read = readSync(descriptor, buffer, filled, buffer.length - filled, at + filled);
        if (read === 0) break;
        filled += read;
      }
      return buffer.subarray(0, filled);
    },
    close: () => closeSync(descriptor),
  };
}
