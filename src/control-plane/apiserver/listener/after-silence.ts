import { setImmediate as nextTurn } from "node:timers/promises";
import type { ListenerOptions } from "../../../lib/http/index.js";
import { DISCONNECT_TURNS, SILENCE_MS } from "./limits.js";
import type { Handle } from "./types.js";

/**
 * A process that was stopped finds requests in its sockets whose clients have given up long ago. It reads the requests some turns of the event loop
 * before it learns of the disconnects behind them. Such a create would be stored, and bring back an object that its client has meanwhile created
 * and deleted at another master. So writes that follow a silence wait for those turns. A busy server has no silences, and an idle one has the time.
 */
export function waitingAfterSilence(handle: Handle, clock: ListenerOptions["clock"]): Handle {
  let lastMs = Number.NEGATIVE_INFINITY;
  let reading: Promise<void> | undefined;
  const readSockets = async (): Promise<void> => {
    for (let turn = 0; turn < DISCONNECT_TURNS; turn++) await nextTurn();
    reading = undefined;
  };
  return (request) => {
    const nowMs = clock.monotonicMs();
    if (nowMs - lastMs >= SILENCE_MS) reading ??= readSockets();
    lastMs = nowMs;
    return reading === undefined || request.method === "GET" ? handle(request) : reading.then(() => handle(request));
  };
}
