import http from "node:http";
import { Socket } from "node:net";
import type { Duplex } from "node:stream";
import type { TLSSocket } from "node:tls";
import { ByteCollector, type Bytes } from "../base/index.ts";
import {
  chargeUntilSent,
  declineUpgradesWithBody,
  hasUnanswered,
  reportBufferedBytes,
  trackRequestMemory,
  untilDrained,
  whenMemoryForBody,
} from "../wire/socket/index.ts";
import { clientAddressOf } from "./address.ts";
import { getClientCertificate } from "./authorities.ts";
import { Disconnect } from "./disconnect.ts";
import { gzipChunks } from "./gzip.ts";
import { ChunkedResponseWriter } from "./pieces.ts";
import { type Field, fieldsOf, GZIP_FIELDS, gzipped, lengthOf, wantsGzip } from "./response.ts";
import type {
  BodyErrors,
  BodyRules,
  ByteSink,
  Handle,
  HttpResponse,
  IncomingRequest,
  ListenerLimits,
  StreamHandlers,
  StreamResponse,
  Upgrade,
} from "./types.ts";

/** Checks for late headers within their time; Node's default is one every 30 seconds. */
const HEAD_LOOKS = 4;

interface Serving {
  readonly handle: Handle;
  readonly limits: ListenerLimits;
  readonly errors: BodyErrors;
}

/** HTTP/1.1 on sockets that are handed in, upgrades included. */
export function http1Server(serving: Serving): http.Server {
  const { handshakeMs: headersTimeout, idleMs: keepAliveTimeout, headBytesMax: maxHeaderSize = http.maxHeaderSize } = serving.limits;
  const connectionsCheckingInterval = headersTimeout / HEAD_LOOKS;
  const server = http.createServer({ headersTimeout, connectionsCheckingInterval, keepAliveTimeout, maxHeaderSize });
  // node:http only enforces its timeouts for headers and bodies after it listens; this server gets its sockets from another one.
  server.emit("listening");
  /** The latest response of each connection. It is dropped once it is sent, because it keeps its request and the request's body alive. */
  const answers = new WeakMap<Duplex, http.ServerResponse>();
  server.on("request", (request, response) => {
    const { socket } = request;
    answers.set(socket, response);
    response.on("close", () => answers.get(socket) === response && answers.delete(socket));
    serve(serving, request, response);
  });
  server.on("clientError", (error: ParseError, socket) => refuse(error, socket, answers.get(socket)));
  server.on("upgrade", (request: http.IncomingMessage, socket: Socket, head: Buffer) => {
    if (hasUnanswered(request, socket)) socket.destroy();
    else serveUpgrade(serving, request, { socket, head });
  });
  declineUpgradesWithBody(server);
  trackRequestMemory(server);
  return server;
}

interface ParseError extends NodeJS.ErrnoException {
  /** What could not be read. */
  readonly rawPacket?: Buffer;
}
/** What Node answers to requests that its parser refuses, if not 400. */
const REFUSALS: ReadonlyMap<string, string> = new Map([
  ["HPE_HEADER_OVERFLOW", "431 Request Header Fields Too Large"],
  ["HPE_CHUNK_EXTENSIONS_OVERFLOW", "413 Payload Too Large"],
  ["ERR_HTTP_REQUEST_TIMEOUT", "408 Request Timeout"],
]);
/** A request in order, of a method that the parser does not know: HTTP has no list of them. */
const IN_ORDER = /^[A-Za-z][\w-]{0,100} [^ \r\n]{1,4000} HTTP\/1\.[01]\r?\n/;
const isOfOtherMethod = ({ code, rawPacket }: ParseError): boolean =>
  code === "HPE_INVALID_METHOD" && rawPacket !== undefined && IN_ORDER.test(rawPacket.toString("latin1"));

/** `answer`: to an earlier request, or to this one; what is on its way must not be mixed with the refusal. */
function refuse(error: ParseError, socket: Duplex, answer: http.ServerResponse | undefined): void {
  const isUnderWay = answer?.headersSent === true && !answer.writableFinished;
  const status = isOfOtherMethod(error) ? "405 Method Not Allowed" : (REFUSALS.get(error.code ?? "") ?? "400 Bad Request");
  if (socket.writable && !isUnderWay) socket.write(`HTTP/1.1 ${status}\r\nConnection: close\r\n\r\n`);
  if (socket instanceof Socket) socket.destroySoon();
  else socket.destroy();
}

function serve(serving: Serving, request: http.IncomingMessage, response: http.ServerResponse): void {
  serving.handle(incomingRequest(serving, request, response)).then(
    (answer) => send(request, response, answer, serving.limits.gzipBytesMin).catch(() => response.destroy()),
    () => response.destroy(),
  );
}

/** If the upgrade is refused, the client gets an ordinary response, and the connection closes after it. */
function serveUpgrade(serving: Serving, request: http.IncomingMessage, upgrade: Upgrade): void {
  const { socket } = upgrade;
  socket.on("error", () => {});
  serving.handle(incomingRequest(serving, request, upgrade)).then(
    (answer) => {
      if (answer.kind === "stream" && answer.code === 101) {
        socket.write(switching(answer), "latin1");
        stream(socket, answer);
        return;
      }
      const response = new http.ServerResponse(request);
      response.shouldKeepAlive = false;
      response.assignSocket(socket as TLSSocket);
      response.on("finish", () => (socket as Socket).destroySoon());
      send(request, response, answer, serving.limits.gzipBytesMin).catch(() => socket.destroy());
    },
    () => socket.destroy(),
  );
}
function switching(answer: HttpResponse): string {
  const lines = fieldsOf(answer).map(([name, value]) => `${name}: ${value}`);
  return `HTTP/1.1 101 Switching Protocols\r\n${lines.join("\r\n")}\r\n\r\n`;
}

function goneWith(response: http.ServerResponse | Duplex): Disconnect {
  const gone = new Disconnect();
  response.on("close", () => {
    // A response that closes because it was sent completely does not mean that the client disconnected.
    if (!(response instanceof http.ServerResponse && response.writableFinished)) gone.end();
  });
  response.on("error", () => gone.end());
  return gone;
}

function incomingRequest(rules: BodyRules, request: http.IncomingMessage, to: http.ServerResponse | Upgrade): IncomingRequest {
  const { headers } = request;
  const response = to instanceof http.ServerResponse ? to : undefined;
  const upgrade = to instanceof http.ServerResponse ? undefined : to;
  const gone = goneWith(to instanceof http.ServerResponse ? to : to.socket);
  return {
    method: request.method ?? "GET",
    url: request.url ?? "/",
    header: (name) => {
      const value = headers[name];
      return Array.isArray(value) ? value.join(", ") : value;
    },
    headerNames: () => Object.keys(headers),
    body: () => bodyOf(request, response, rules),
    takesPieces: response !== undefined,
    certificate: getClientCertificate(request.socket),
    serverName: (request.socket as TLSSocket).servername || undefined,
    remoteAddress: clientAddressOf(request.socket),
    get signal() {
      return gone.signal;
    },
    get isGone() {
      return gone.isOver;
    },
    reset: () => void request.socket.destroy(),
    get raw() {
      return { headers: request.rawHeaders, body: request, ...(upgrade === undefined ? {} : { upgrade }) };
    },
  };
}

/** Whole, and not beyond the limit: a longer one is refused as soon as it is known to be. */
function bodyOf(request: http.IncomingMessage, response: http.ServerResponse | undefined, rules: BodyRules): Promise<Bytes> {
  const { limits, errors } = rules;
  if (Number(request.headers["content-length"] ?? 0) > limits.bodyBytesMax) return Promise.reject(errors.tooLarge());
  return new Promise((resolve, reject) => {
    const read = (): void => {
      // The error was reported already, and there will be no other event.
      if (request.destroyed) return reject(errors.wentAway());
      const chunks = new ByteCollector();
      let length = 0;
      request.on("data", (chunk: Buffer) => {
        length += chunk.length;
        if (length <= limits.bodyBytesMax) return chunks.append(chunk);
        chunks.take();
        reject(errors.tooLarge());
      });
      request.on("end", () => resolve(chunks.take()));
      for (const event of ["error", "close"]) request.on(event, () => reject(errors.wentAway()));
    };
    if (response === undefined) read();
    else whenMemoryForBody(response, limits.bodyBytesMax, read);
  });
}

function headersOf(fields: readonly Field[]): http.OutgoingHttpHeaders {
  const headers: Record<string, string | string[]> = {};
  for (const [name, value] of fields) {
    const before = headers[name];
    headers[name] = before === undefined ? value : [before, value].flat();
  }
  return headers;
}

async function send(
  request: http.IncomingMessage,
  response: http.ServerResponse,
  answer: HttpResponse,
  gzipBytesMin: number,
): Promise<void> {
  const fields = fieldsOf(answer);
  if (answer.kind === "stream") {
    response.writeHead(answer.code, headersOf(fields));
    stream(response, answer);
    return;
  }
  const gzip = wantsGzip(answer, request.headers["accept-encoding"]?.toString(), gzipBytesMin);
  if (gzip) fields.push(...GZIP_FIELDS);
  const { pieces } = answer;
  if (pieces !== undefined) {
    chargeUntilSent(response, pieces.heldBytes);
    response.writeHead(answer.code, headersOf(fields));
    return sendPieces(response, request.method === "HEAD" ? [] : gzip ? gzipChunks(pieces) : pieces);
  }
  const body = gzip ? [await gzipped(answer.body)] : answer.body;
  const length = lengthOf(body);
  chargeUntilSent(response, length);
  response.writeHead(answer.code, headersOf([...fields, ["content-length", String(length)]]));
  if (request.method === "HEAD") {
    response.end();
    return;
  }
  for (const bytes of body.slice(0, -1)) if (!response.write(bytes)) await untilDrained(response);
  response.end(body.at(-1));
}

function sendPieces(response: http.ServerResponse, pieces: Iterable<Bytes>): void {
  if (response.destroyed) return;
  const writer = new ChunkedResponseWriter(pieces, {
    write: (bytes) => {
      if (response.write(bytes)) return true;
      reportBufferedBytes(response.req.socket);
      return false;
    },
    end: () => void response.end(),
    abort: () => void response.destroy(),
  });
  response.on("drain", () => writer.drained());
  response.on("close", () => writer.closed());
}

function stream(response: http.ServerResponse | Duplex, answer: StreamResponse): void {
  const out = response as http.ServerResponse;
  let over = false;
  let handlers: StreamHandlers | undefined;
  const sink: ByteSink = {
    write: (bytes) => {
      if (over) return false;
      if (out.write(bytes)) return true;
      reportBufferedBytes(response instanceof http.ServerResponse ? response.req.socket : response);
      return false;
    },
    end: () => {
      over = true;
      out.end();
    },
    get queuedBytes() {
      return out.writableLength;
    },
  };
  out.flushHeaders?.();
  out.on("drain", () => handlers?.drained());
  out.on("close", () => {
    if (!over) handlers?.closed();
    over = true;
  });
  handlers = answer.start(sink);
  // The client disconnected before the response started, so no event would report it.
  if (!out.destroyed || over) return;
  over = true;
  handlers.closed();
}
