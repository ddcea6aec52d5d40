import { Socket } from "node:net";
import { utf8 } from "../../../lib/base/index.ts";
import type { HttpResponse, IncomingRequest, Upgrade } from "../../../lib/http/types.ts";
import { IDLE_MS_MAX } from "./limits.ts";

/** A request for another protocol on its connection. */
export interface Upgrading extends Upgrade {
  readonly request: IncomingRequest;
}

export const textResponse = (code: number, text: string, type = "text/plain; charset=utf-8"): HttpResponse => ({
  kind: "bytes",
  code,
  headers: new Map([["content-type", type]]),
  body: [utf8(text)],
});

/** Accepts another protocol; `begin` then has the connection for itself. If it fails, the connection is closed. */
export function switchProtocol(
  { socket }: Upgrading,
  headers: Readonly<Record<string, string>>,
  begin: () => Promise<void> | void,
): HttpResponse {
  return {
    kind: "stream",
    code: 101,
    headers: new Map([["Connection", "Upgrade"], ...Object.entries(headers)]),
    start: () => {
      if (socket instanceof Socket) socket.setTimeout(IDLE_MS_MAX, () => socket.destroy());
      Promise.resolve(begin()).catch(() => socket.destroy());
      return { drained: () => {}, closed: () => {} };
    },
  };
}
