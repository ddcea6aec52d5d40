import { type IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { hasBody } from "../../../lib/wire/socket/index.ts";
import { type ReadTarget, readTarget } from "../routes/index.ts";
import { type Sink, sinkOf } from "./flow.ts";
import { asObject, endToEnd } from "./headers.ts";
import type { Headers, Received, Reply, ResponseHead } from "./messages.ts";

/** The target of a request over HTTP/1.1. */
export const targetOf = ({ headersDistinct, url = "/" }: IncomingMessage): ReadTarget => readTarget(headersDistinct["host"] ?? [], url);

export function received1(request: IncomingMessage, target: Received["target"]): Received {
  const { headers, method = "GET", socket } = request;
  return {
    ...{
      method,
      target,
      headers: endToEnd(headers),
      lines: undefined,
      isSecure: "encrypted" in socket,
      address: socket.remoteAddress ?? "",
    },
    body: hasBody(request) ? request : undefined,
    trailers: () => (request.complete ? request.trailers : undefined),
  };
}

export class Reply1 implements Reply {
  readonly #response: ServerResponse;
  constructor(response: ServerResponse) {
    this.#response = response;
  }
  /** For a request to change the protocol that gets an ordinary answer. The connection ends with it, since the next request needs a route of its own. */
  static last(request: IncomingMessage, socket: Socket): { readonly reply: Reply1; readonly response: ServerResponse } {
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.assignSocket(socket);
    response.on("finish", () => socket.end());
    return { reply: new Reply1(response), response };
  }

  get isStarted(): boolean {
    return this.#response.headersSent;
  }
  get isOver(): boolean {
    return this.#response.destroyed || this.#response.writableEnded;
  }
  get isClosed(): boolean {
    return this.#response.closed;
  }
  start({ status, message, headers: given }: ResponseHead): Sink {
    const headers = asObject(given);
    if (message === undefined) this.#response.writeHead(status, headers);
    else this.#response.writeHead(status, message, headers);
    return sinkOf(this.#response);
  }
  end(trailers: Headers): void {
    this.#response.addTrailers(trailers as Record<string, string>);
    this.#response.end();
  }
  abort(): void {
    this.#response.destroy();
  }
  onClose(run: () => void): void {
    if (this.isClosed) run();
    else this.#response.once("close", run);
  }
}
