import { randomBytes } from "node:crypto";
import { createServer, type IncomingMessage, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import type { Duplex, Writable } from "node:stream";
import { type Bytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import { acceptStreams, forwardStream, SpdyConnection, type SpdyStream } from "../../../lib/http/index.ts";
import { CriError, type ProcessStreams } from "../api/index.ts";

/** What a client gets that comes to the address of an answer. */
export type StreamOffer =
  | { readonly kind: "command"; readonly wanted: WantedStreams; run(streams: ProcessStreams): Promise<number> }
  | { readonly kind: "ports"; connect(port: number): Promise<Duplex> };
export interface WantedStreams {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}

const OFFERS_MAX = 1000;
const OFFER_MS = 60_000;
/** Time for a client to open all its streams. */
const OPEN_MS = 30_000;
const TOKEN_BYTES = 16;
const COMMAND_PROTOCOL = "v4.channel.k8s.io";
const PORTS_PROTOCOL = "portforward.k8s.io";

/** The HTTP server that the interface's answers to exec, attach and port forwarding name. */
export class StreamingServer {
  readonly #server: Server;
  readonly #offers = new Map<string, StreamOffer>();
  readonly #sockets = new Set<Duplex>();

  private constructor(server: Server) {
    this.#server = server;
    server.on("upgrade", (request, socket, head) => this.#accept(request, socket, head));
  }
  static async listen(): Promise<StreamingServer> {
    const server = createServer((_, response) => void response.writeHead(400).end("an upgrade to SPDY/3.1 is needed"));
    await new Promise<void>((resolve, reject) => {
      server.once("error", reject);
      server.listen(0, "127.0.0.1", resolve);
    });
    return new StreamingServer(server);
  }
  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
    for (const socket of this.#sockets) socket.destroy();
  }

  /** The address works once. */
  offer(offer: StreamOffer): string {
    if (this.#offers.size >= OFFERS_MAX) throw new CriError("unavailable", "too many streams are waiting for their clients");
    const token = randomBytes(TOKEN_BYTES).toString("hex");
    this.#offers.set(token, offer);
    setTimeout(() => this.#offers.delete(token), OFFER_MS).unref();
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}/${token}`;
  }

  #accept(request: IncomingMessage, socket: Duplex, head: Buffer): void {
    const token = (request.url ?? "").slice(1);
    const offer = this.#offers.get(token);
    this.#offers.delete(token);
    socket.on("error", () => {});
    const protocol = offer?.kind === "ports" ? PORTS_PROTOCOL : COMMAND_PROTOCOL;
    const protocols = `${request.headers["x-stream-protocol-version"] ?? ""}`.split(",").map((one) => one.trim());
    const isSpdy = request.headers.upgrade?.toLowerCase() === "spdy/3.1" && protocols.includes(protocol);
    if (offer === undefined || !isSpdy) {
      socket.end(`HTTP/1.1 ${offer === undefined ? "404 Not Found" : "403 Forbidden"}\r\nConnection: close\r\nContent-Length: 0\r\n\r\n`);
      return;
    }
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
    socket.write(
      `HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: SPDY/3.1\r\nX-Stream-Protocol-Version: ${protocol}\r\n\r\n`,
    );
    if (head.length > 0) socket.unshift(head);
    if (offer.kind === "ports") servePorts(socket, offer.connect);
    else void serveCommand(socket, offer);
  }
}

// ---------------------------------------------------------------- commands

async function serveCommand(socket: Duplex, offer: Extract<StreamOffer, { kind: "command" }>): Promise<void> {
  const { stdin, stdout, stderr, tty } = offer.wanted;
  const isWanted = { error: true, stdin, stdout, stderr: stderr && !tty, resize: tty };
  const names = Object.entries(isWanted).flatMap(([name, wanted]) => (wanted ? [name] : []));
  const opened = await acceptStreams(socket, names, OPEN_MS);
  if (opened !== undefined) await run(opened.connection, opened.streams, offer);
}

async function run(
  connection: SpdyConnection,
  streams: ReadonlyMap<string, SpdyStream>,
  offer: Extract<StreamOffer, { kind: "command" }>,
): Promise<void> {
  const gone = new AbortController();
  void connection.closed.then(() => gone.abort());
  const [stdout, stderr] = [streams.get("stdout"), streams.get("stderr")];
  // No data is expected on these, but their end must be noticed.
  for (const stream of [stdout, stderr, streams.get("error")]) stream?.resume();
  const process: ProcessStreams = {
    ...{ stdin: streams.get("stdin"), stdout, stderr, tty: offer.wanted.tty, signal: gone.signal },
    onResize: (listener) => streams.get("resize")?.on("data", (bytes: Bytes) => readSizes(utf8Text(bytes)).forEach(listener)),
  };
  const status = await offer.run(process).then(exitStatus, (error: Error) => failure("InternalError", error.message));
  await Promise.all([stdout, stderr].flatMap((stream) => (stream === undefined ? [] : [finished(stream)])));
  streams.get("error")?.end(utf8(JSON.stringify(status)), () => connection.close());
}
function readSizes(text: string): readonly { readonly width: number; readonly height: number }[] {
  return text.split("\n").flatMap((line) => {
    const [width, height] = [/"Width":\s*(\d+)/, /"Height":\s*(\d+)/].map((field) => field.exec(line)?.[1]);
    return width === undefined || height === undefined ? [] : [{ width: Number(width), height: Number(height) }];
  });
}
const finished = (stream: Writable): Promise<void> =>
  new Promise((resolve) => {
    if (stream.destroyed) return resolve();
    stream.once("close", resolve);
    stream.end(resolve);
  });

const failure = (reason: string, message: string): object => ({ metadata: {}, status: "Failure", reason, message });
const exitStatus = (code: number): object =>
  code === 0
    ? { metadata: {}, status: "Success" }
    : {
        ...failure("NonZeroExitCode", `command terminated with non-zero exit code: exit status ${code}`),
        details: { causes: [{ reason: "ExitCode", message: `${code}` }] },
      };

// ---------------------------------------------------------------- ports

/** Each connection has two streams of the same request id: its data, and what goes wrong. */
function servePorts(socket: Duplex, connect: (port: number) => Promise<Duplex>): void {
  const errors = new Map<string, SpdyStream>();
  const connection = new SpdyConnection(socket, {
    side: "server",
    onStream: (stream) => {
      const id = stream.header("requestid");
      connection.reply(stream);
      if (stream.header("streamtype") === "error") {
        errors.set(id, stream);
        stream.resume();
        return;
      }
      const port = Number(stream.header("port"));
      const fail = (why: string): void => void errors.get(id)?.write(utf8(`error forwarding port ${port}: ${why}`));
      void forwardStream(stream, connect(port), fail).then(() => {
        errors.get(id)?.end();
        errors.delete(id);
      });
    },
  });
}
