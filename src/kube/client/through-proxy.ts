import type { Agent as HttpAgent } from "node:http";
import { Agent as HttpsAgent } from "node:https";
import type { Socket } from "node:net";
import { connect } from "node:tls";
import { asNewConnection, connectThrough } from "../../lib/wire/socket/index.ts";
import type { HttpsOptions } from "./https-options.ts";
import { CONNECT_MS_MAX } from "./limits.ts";
import { TransportError } from "./transport.ts";

interface Place {
  readonly host: string;
  readonly port: number;
}

/** The connection that TLS is to run over, if it goes through a proxy. */
export async function tunnelTo(place: Place, { proxy }: HttpsOptions): Promise<{ readonly socket?: Socket }> {
  if (proxy === undefined) return {};
  try {
    return { socket: await connectThrough(proxy, place, AbortSignal.timeout(CONNECT_MS_MAX)) };
  } catch (error) {
    const { code, message, name } = error as NodeJS.ErrnoException;
    throw new TransportError(code ?? name, message, { cause: error });
  }
}

type Connected = (error: Error | null, socket?: Socket) => void;

/** Lets an agent of node:http open its connections through the proxy, if there is one. */
export function withProxy(agent: HttpAgent, options: HttpsOptions): HttpAgent {
  if (options.proxy === undefined) return agent;
  const open = (to: Place, done: Connected): undefined => {
    tunnelTo(to, options).then(
      ({ socket }) => done(null, asNewConnection(agent instanceof HttpsAgent ? connect({ ...to, ...(socket && { socket }) }) : socket)),
      (error: Error) => done(error),
    );
  };
  return Object.assign(agent, { createConnection: open });
}
