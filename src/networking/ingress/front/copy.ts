import type { Clock, Timer } from "../../../lib/host/index.ts";
import type { Sink, Source } from "./flow.ts";
import { STALLED_MS } from "./limits.ts";

export interface CopyHandlers {
  /** All was handed over. */
  ended(): void;
  /** The receiver takes nothing. */
  stalled(): void;
}

/** Copies as fast as the receiver takes it; the sender waits meanwhile. Ends nothing itself. */
export function copy(clock: Clock, from: Source, to: Sink, { ended, stalled }: CopyHandlers): void {
  let timer: Timer | undefined;
  let isWaiting = false;
  const goOn = (): void => {
    timer?.cancel();
    timer = undefined;
    from.resume();
  };
  from.flow({
    part: (bytes) => {
      // The receiver has closed: the rest is dropped.
      if (to.isOver || to.write(bytes)) return;
      from.pause();
      timer ??= clock.after(STALLED_MS, stalled);
      // Few bodies ever wait.
      if (!isWaiting) to.onReady(goOn);
      isWaiting = true;
    },
    ended,
  });
}
