import type { Clock } from "../../lib/host/index.ts";

/**
 * Wraps a clock so that `trimast clock` can inject a jump of the wall clock. `offsetMs` has one element, which another
 * thread may change. Timers and monotonic time are not affected, as with a real jump.
 */
export const offsetClock = (clock: Clock, offsetMs: Float64Array): Clock => ({
  ...clock,
  wallMs: () => clock.wallMs() + (offsetMs[0] ?? 0),
});
