import { setTimeout as pause } from "node:timers/promises";
import { POLL_MS } from "./limits.ts";

export { pause };

/** The first answer that is not undefined; undefined when the time is over. */
export async function pollUntil<T>(
  timeoutMs: number,
  look: () => Promise<T | undefined> | T | undefined,
  everyMs = POLL_MS,
): Promise<T | undefined> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const answer = await look();
    if (answer !== undefined) return answer;
    if (performance.now() >= deadline) return undefined;
    await pause(everyMs);
  }
}
