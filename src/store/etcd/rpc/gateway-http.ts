import type { IncomingMessage, RequestListener, ServerResponse } from "node:http";
import { ByteCollector, type Bytes } from "../../../lib/base/index.ts";
import { type HttpExchange, WholeBody } from "../../../lib/wire/http/index.ts";
import { chargeConnectionMemory, chargeUntilSent, untilDrained, whenMemoryForBody } from "../../../lib/wire/socket/index.ts";
import { GRPC } from "../api/index.ts";
import { certificateNames } from "./certificate-names.ts";
import { type GatewayRequest, type GatewayResponse, isForGateway } from "./gateway.ts";
import type { HttpService } from "./wire-server.ts";

type Serve = (request: GatewayRequest) => Promise<GatewayResponse | undefined>;

const JSON_TYPE = "application/json";
/** The body of a 413 has the same form as the gateway's other errors. */
const refusalBody = (message: string): string => JSON.stringify({ code: GRPC.resourceExhausted, message });
const describeLimit = (bytesMax: number): string => `the request body is larger than the limit of ${bytesMax} bytes`;

/** The gateway over HTTP/1.1 and over HTTP/2: what it does not know goes on to `other`. */

export function gatewayListener(gateway: Serve, other: RequestListener, bodyBytesMax: number): RequestListener {
  return (request, response) => {
    const path = (request.url ?? "/").split("?")[0] as string;
    if (!isForGateway(request.method ?? "GET", path)) return void other(request, response);
    void serve(gateway, { request, response, other, path, bodyBytesMax });
  };
}

async function serve(
  gateway: Serve,
  at: {
    readonly request: IncomingMessage;
    readonly response: ServerResponse;
    readonly other: RequestListener;
    readonly path: string;
    readonly bodyBytesMax: number;
  },
): Promise<void> {
  const { request, response } = at;
  const { socket } = request;
  const abort = new AbortController();
  response.on("close", () => abort.abort());
  await new Promise<void>((read) => whenMemoryForBody(response, at.bodyBytesMax, read));
  const body = await bodyOf(request, at.bodyBytesMax);
  if (body === "tooLarge") {
    response.writeHead(413, { connection: "close", "content-type": JSON_TYPE }).end(refusalBody(describeLimit(at.bodyBytesMax)));
    return;
  }
  const headers: Record<string, string | undefined> = {};
  for (const [name, value] of Object.entries(request.headers)) headers[name] = Array.isArray(value) ? value[0] : value;
  const keep = (bytes: number): void => chargeConnectionMemory(socket, bytes);
  const certificateName = certificateNames.get(socket);
  const answer = await gateway({
    method: request.method ?? "GET",
    path: at.path,
    headers,
    certificateName,
    body,
    signal: abort.signal,
    keep,
  });
  if (answer === undefined) return void at.other(request, response);
  chargeUntilSent(response, typeof answer.body === "string" ? answer.body.length : (answer.heldBytes ?? 0));
  response.writeHead(answer.status, answer.headers);
  if (typeof answer.body === "string") {
    response.end(answer.body);
    return;
  }
  response.flushHeaders();
  for await (const line of answer.body) {
    if (abort.signal.aborted) return;
    if (!response.write(line)) await untilDrained(response);
  }
  response.end();
}

async function bodyOf(request: IncomingMessage, bytesMax: number): Promise<Bytes | "tooLarge"> {
  const parts = new ByteCollector();
  try {
    for await (const part of request as AsyncIterable<Buffer>) {
      if (parts.length + part.length > bytesMax) return "tooLarge";
      parts.append(part);
    }
  } catch {
    return "tooLarge";
  }
  return parts.take();
}

/** The same over our HTTP/2; `other` answers what is not the gateway's. */
export function gatewayExchange(gateway: Serve, other: Serve, bodyBytesMax: number): HttpService {
  return (exchange, _, certificateName) => {
    const abort = new AbortController();
    const waiting: { drained?: () => void } = {};
    let receivedBytes = 0;
    const body = new WholeBody(exchange, bodyBytesMax, (whole) => {
      if (whole === "tooLarge") {
        const why =
          receivedBytes > bodyBytesMax ? describeLimit(bodyBytesMax) : "the request body exceeds the memory that is left for requests";
        exchange.respond(413, [["content-type", JSON_TYPE]]);
        return exchange.end(Buffer.from(refusalBody(why), "utf8"));
      }
      const drained = (): Promise<void> =>
        new Promise((resolve) => {
          waiting.drained = resolve;
          if (abort.signal.aborted) resolve();
        });
      void answerExchange({ gateway, other, exchange, certificateName, body: whole, signal: abort.signal, drained });
    });
    return {
      data: (bytes, last) => {
        receivedBytes += bytes.length;
        body.data(bytes, last);
      },
      cancelled: () => {
        abort.abort();
        waiting.drained?.();
      },
      drained: () => waiting.drained?.(),
    };
  };
}

async function answerExchange(asked: {
  readonly gateway: Serve;
  readonly other: Serve;
  readonly exchange: HttpExchange;
  readonly certificateName: string | undefined;
  readonly body: Bytes;
  readonly signal: AbortSignal;
  drained(): Promise<void>;
}): Promise<void> {
  const { gateway, other, exchange, certificateName, body, signal } = asked;
  const [path = "/", query = ""] = exchange.head.path.split("?");
  const headers = Object.fromEntries(exchange.head.headers.filter(([name]) => !name.startsWith(":")));
  const keep = (bytes: number): void => exchange.keep(bytes);
  const request = { method: exchange.head.method, path, query, headers, certificateName, body, signal, keep };
  const answer = (await gateway(request)) ??
    (await other(request)) ?? { status: 404, headers: { "content-type": "text/plain; charset=utf-8" }, body: "404 page not found\n" };
  exchange.respond(answer.status, Object.entries(answer.headers));
  if (typeof answer.body === "string") return exchange.end(Buffer.from(answer.body, "utf8"));
  exchange.hold(answer.heldBytes ?? 0);
  for await (const line of answer.body) {
    if (!exchange.isOpen) return;
    if (!exchange.write(typeof line === "string" ? Buffer.from(line, "utf8") : line)) await asked.drained();
  }
  exchange.end();
}
