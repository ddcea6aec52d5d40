import { type Clock, TimeSlicer } from "../../../lib/host/index.ts";
import type { CachedObject, DecodeStored } from "./cached-object.ts";

/**
 * Decodes objects in small steps after a start, before they are needed. Decoding thousands at once would block the process so long that the
 * leader would lose its leadership.
 */
export async function decodeAhead(items: Iterable<CachedObject>, decode: DecodeStored, clock: Clock): Promise<void> {
  const unread: CachedObject[] = [];
  for (const item of items) if (!item.isDecoded(decode)) unread.push(item);
  if (unread.length === 0) return;
  const slicer = new TimeSlicer(clock);
  for (const item of unread) {
    item.object(decode);
    await slicer.next();
  }
}
