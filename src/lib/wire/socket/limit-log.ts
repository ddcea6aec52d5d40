import type { Socket } from "node:net";
import { LIMIT_LOG_LINES_MAX, LIMIT_LOG_PERIOD_MS } from "./limits.ts";

interface LimitLog {
  warn(message: string, fields: Readonly<Record<string, string | number>>): void;
}

// The limits belong to the thread and not to a listener, so the log of their effects does too.
const logs: LimitLog[] = [];
let period = { endMs: 0, lines: 0 };
let omitted = 0;

/** If a thread runs several servers, the log that was registered first gets the lines. */
export function logExceededLimits(log: LimitLog): { stop(): void } {
  logs.push(log);
  return { stop: () => void logs.splice(logs.indexOf(log), 1) };
}

/** Call this before closing the socket, which then forgets its addresses. */
export function reportExceededLimit({ remoteAddress, remotePort, localPort }: Socket, why: string): void {
  const nowMs = performance.now();
  if (nowMs >= period.endMs) period = { endMs: nowMs + LIMIT_LOG_PERIOD_MS, lines: 0 };
  if (++period.lines > LIMIT_LOG_LINES_MAX) return void omitted++;
  const client = remoteAddress === undefined ? "unknown" : `${remoteAddress}:${remotePort}`;
  logs[0]?.warn("a client was disconnected", { client, port: localPort ?? "unknown", why, ...(omitted > 0 && { omitted }) });
  omitted = 0;
}
