import type { Socket } from "node:net";
import type { Clock } from "../../../lib/host/index.ts";
import { FIRST_BYTES_MS } from "./limits.ts";

/** How HTTP/2 begins, as far as no request of HTTP/1.1 does. Source: RFC 9113, 3.4. */
const PREFACE = Buffer.from("PRI * HTTP/2.0\r\n");

/** True for HTTP/2, false for HTTP/1.1. */
export function isHttp2(seen: Buffer): boolean | "more" {
  const length = Math.min(seen.length, PREFACE.length);
  if (!seen.subarray(0, length).equals(PREFACE.subarray(0, length))) return false;
  return length === PREFACE.length || "more";
}

/** Reads a client's first bytes until they tell something, and leaves them to be read again. A client that says nothing is disconnected. */
export function peek<T>(clock: Clock, socket: Socket, read: (seen: Buffer) => T | "more", found: (result: T) => void): void {
  const timer = clock.after(FIRST_BYTES_MS, () => socket.destroy());
  let seen = Buffer.alloc(0);
  const look = (): void => {
    const part: Buffer | null = socket.read();
    if (part === null) return;
    seen = Buffer.concat([seen, part]);
    const result = read(seen);
    if (result === "more") return;
    leave();
    socket.unshift(seen);
    found(result);
  };
  // It would stay half open.
  const end = (): void => void socket.end();
  const leave = (): void => {
    timer.cancel();
    socket.off("readable", look);
    socket.off("end", end);
  };
  socket.on("readable", look);
  socket.once("end", end);
  socket.once("close", leave);
}
