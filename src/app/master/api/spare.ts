// Loading an API takes most of a CPU second, which a new cluster's first clients would lose to every master. Masters that no
// failover depends on wait: one of three, two of five.
import { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.js";

const LOOK_MS = 50;
/** Longer than the gaps between the commands of a script. */
export const QUIET_MS = 500;
/** Under writes without a pause. */
export const SPARE_MS_MAX = 10_000;

export interface SpareFacts {
  readonly appliedIndex: number;
  /** A client has connected to this master's API, or another master is down. */
  readonly isNeeded: boolean;
}

/** Resolves when a spare master should load its API. `facts` returns undefined until its member is open. */
export function whenSpareIsDue(clock: Clock, facts: () => SpareFacts | undefined): Promise<void> {
  const startedMs = clock.monotonicMs();
  let written: { readonly index: number | undefined; readonly atMs: number } = { index: facts()?.appliedIndex, atMs: startedMs };
  return new Promise((resolve) => {
    const look = (): void => {
      const [now, nowMs] = [facts(), clock.monotonicMs()];
      if (now?.appliedIndex !== written.index) written = { index: now?.appliedIndex, atMs: nowMs };
      if (now?.isNeeded || nowMs - written.atMs >= QUIET_MS || nowMs - startedMs >= SPARE_MS_MAX) resolve();
      else clock.after(LOOK_MS, look);
    };
    look();
  });
}

/**
 * Tells whether a client waits at a listening socket, without accepting it: the socket becomes readable then, and the read fails.
 * Takes over the descriptor, so the API needs another.
 */
export function watchBacklog(fd: number): { readonly hasClient: boolean; stop(): void } {
  const socket = new Socket({ fd, readable: true, writable: false }).unref();
  socket.on("error", () => {});
  return {
    get hasClient() {
      return socket.destroyed;
    },
    stop: () => void socket.destroy(),
  };
}
