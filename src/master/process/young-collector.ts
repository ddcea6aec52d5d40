import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { holdFreeBuffers } from "../../lib/base/index.ts";

/** Free buffers are kept for this long after heavy traffic. */
const HOLD_MS = 3_000;
let holding: NodeJS.Timeout | undefined;

type Collect = (options: { readonly type: "minor" }) => void;
let collect: Collect | undefined;

/** Collects V8's young generation, which takes about a millisecond. */
export function collectYoungGeneration(): void {
  collect ??= globalThis.gc ?? exposeCollector();
  collect({ type: "minor" });
  // If a full collection took the free buffers now, allocating them again would cause the next one. The timer's argument holds them.
  clearTimeout(holding);
  holding = setTimeout(dropHeld, HOLD_MS, holdFreeBuffers(performance.now(), HOLD_MS)).unref();
}

function dropHeld(_: unknown): void {
  holding = undefined;
}

/** A master may be started without flags for V8. The flag is taken back at once, because cached code is valid only for the same flags. */
function exposeCollector(): Collect {
  setFlagsFromString("--expose-gc");
  const exposed: Collect | undefined = runInNewContext("globalThis.gc");
  setFlagsFromString("--no-expose-gc");
  return exposed ?? (() => {});
}
