import { Agent as HttpAgent, request as httpRequest, type IncomingMessage, type OutgoingHttpHeaders } from "node:http";
import { Agent as HttpsAgent, request as httpsRequest } from "node:https";
import { type Bytes, concatBytes, parseHostAndPort } from "../../lib/base/index.ts";
import { type HttpsOptions, headersOf, tlsOf } from "./https-options.ts";
import { ANSWER_BYTES_MAX, ANSWER_MS_MAX, SOCKETS_MAX } from "./limits.ts";
import { withProxy } from "./through-proxy.ts";
import { type Transport, TransportError, type TransportRequest, type TransportResponse } from "./transport.ts";

/** HTTP/1.1 over sockets that are kept; watches have sockets of their own. */
export function http1Transport(options: HttpsOptions): Transport {
  const base = new URL(options.server);
  const secure = base.protocol === "https:";
  const tls = secure ? tlsOf(options) : {};
  const agentOf = (more: { keepAlive: boolean; maxSockets?: number }): HttpAgent =>
    secure ? withProxy(new HttpsAgent({ ...more, ...tls }), options) : withProxy(new HttpAgent(more), options);
  const agents = { calls: agentOf({ keepAlive: true, maxSockets: SOCKETS_MAX }), streams: agentOf({ keepAlive: false }) };
  const send = secure ? httpsRequest : httpRequest;
  const prefix = base.pathname.replace(/\/$/, "");
  return {
    close: () => {
      agents.calls.destroy();
      agents.streams.destroy();
    },
    request: async (request) => {
      const headers = headersOf(request, options);
      const message = await new Promise<IncomingMessage>((resolve, reject) => {
        const out = send(
          {
            ...parseHostAndPort(base),
            method: request.method,
            path: `${prefix}${request.path}`,
            headers: headers as OutgoingHttpHeaders,
            agent: request.stream ? agents.streams : agents.calls,
            ...(request.signal === undefined ? {} : { signal: request.signal }),
          },
          resolve,
        );
        // A stopped process keeps its connections but never answers.
        out.setTimeout(ANSWER_MS_MAX, () => {
          if (!request.stream) out.destroy(new TransportError("ETIMEDOUT", `no answer in ${ANSWER_MS_MAX / 1000} s`));
        });
        out.on("error", (error) => reject(transportError(error)));
        out.end(request.body);
      });
      return answer(message, request);
    },
  };
}

function transportError(error: Error): Error {
  if (error instanceof TransportError) return error;
  return new TransportError((error as NodeJS.ErrnoException).code ?? error.name, error.message, { cause: error });
}

function answer(message: IncomingMessage, request: TransportRequest): TransportResponse {
  const chunks = async function* (): AsyncGenerator<Bytes, void, undefined> {
    try {
      for await (const chunk of message) yield chunk as Buffer;
    } catch (error) {
      throw transportError(error as Error);
    } finally {
      if (request.stream) message.destroy();
    }
  };
  return {
    status: message.statusCode ?? 0,
    header: (name) => {
      const value = message.headers[name];
      return typeof value === "object" ? value.join(", ") : value;
    },
    chunks,
    bytes: async () => {
      const all: Bytes[] = [];
      let size = 0;
      for await (const chunk of chunks()) {
        size += chunk.length;
        if (size > ANSWER_BYTES_MAX) throw new TransportError("TOOLARGE", `an answer of more than ${ANSWER_BYTES_MAX} bytes`);
        all.push(chunk);
      }
      return concatBytes(all);
    },
  };
}
