import { holdFreeBuffers } from "../../lib/base/index.js";

/** Free buffers are kept for this long after their size was last borrowed. */
const HOLD_MS = 3_000;
const RENEW_EVERY_MS = 500;

const holder: { timer?: NodeJS.Timeout; buffers?: readonly unknown[] } = {};

/** If a full collection took the free buffers under load, allocating them again would cause the next one. One timer serves a process. */
export function keepBuffersInDemand(): void {
  holder.timer ??= setInterval(() => {
    holder.buffers = holdFreeBuffers(performance.now(), HOLD_MS);
  }, RENEW_EVERY_MS).unref();
}
