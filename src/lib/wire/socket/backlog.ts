import type { Server } from "node:net";
import { setImmediate as nextTurn } from "node:timers/promises";
import { ACCEPT_BACKLOG_MS_MAX, QUIET_TURN_MS_MAX } from "./limits.ts";

/**
 * Resolves at a good moment to close the listener: right after a short turn of the event loop that found no new connection. The kernel
 * resets the connections that it has completed and this process has not accepted yet, whose clients have already sent their requests.
 */
export async function acceptBacklog(server: Server): Promise<void> {
  let hasAccepted = false;
  const onConnection = (): void => {
    hasAccepted = true;
  };
  server.on("connection", onConnection);
  const deadlineMs = performance.now() + ACCEPT_BACKLOG_MS_MAX;
  // The current turn may already have polled the socket.
  await nextTurn();
  for (let isQuiet = false; !isQuiet && performance.now() < deadlineMs;) {
    const beganMs = performance.now();
    hasAccepted = false;
    await nextTurn();
    isQuiet = !hasAccepted && performance.now() - beganMs < QUIET_TURN_MS_MAX;
  }
  server.off("connection", onConnection);
}
