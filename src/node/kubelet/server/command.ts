import { PassThrough, type Readable, Writable } from "node:stream";
import { type Bytes, encodeJson, utf8, utf8Text } from "../../../lib/base/index.ts";
import {
  acceptStreams,
  buildHandshakeHeaders,
  protocolOf,
  type SpdyConnection,
  type SpdyStream,
  WebSocketStream,
} from "../../../lib/http/index.ts";
import type { HttpResponse, IncomingRequest } from "../../../lib/http/types.ts";
import type { ProcessStreams } from "../../cri/api/index.ts";
import { LINGER_MS, STREAMS_MS_MAX } from "./limits.ts";
import { switchProtocol, textResponse, type Upgrading } from "./responses.ts";
import type { CommandEnd } from "./runtime.ts";

/** What a request wants of a command's streams. */
export interface Wanted {
  readonly stdin: boolean;
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly tty: boolean;
}
/** The streams of an upgraded request, and a function that reports the command's end to the client. */
interface Opened {
  readonly streams: ProcessStreams;
  finish(end: CommandEnd): void;
}
/** The response's headers, and the streams once the client has opened them; undefined if it disconnects before. */
interface Accepted {
  readonly kind: "accepted";
  readonly headers: Readonly<Record<string, string>>;
  open(): Promise<Opened | undefined>;
}
type Opening = Accepted | { readonly kind: "refused"; readonly why: string };

/** Runs `run` with the streams of a client, over SPDY or over WebSocket channels, and tells how it ended. */
export function serveCommand(upgrading: Upgrading, wanted: Wanted, run: (streams: ProcessStreams) => Promise<CommandEnd>): HttpResponse {
  const isSpdy = upgrading.request.header("upgrade")?.toLowerCase() === "spdy/3.1";
  const opening = isSpdy ? overSpdy(upgrading, wanted) : overChannels(upgrading, wanted);
  if (opening.kind === "refused") return textResponse(403, `unable to upgrade: ${opening.why}`);
  return switchProtocol(upgrading, opening.headers, async () => {
    const opened = await opening.open();
    if (opened === undefined) return;
    const end = await run(opened.streams).catch((error: Error): CommandEnd => ({ kind: "failed", message: error.message }));
    opened.finish(end);
  });
}

/** The status in the protocol's fourth version; older versions send a text, and nothing on success. */
function statusOf(end: CommandEnd, isJson: boolean): Bytes {
  if (end.kind === "exited" && end.code === 0) return utf8(isJson ? encodeJson({ metadata: {}, status: "Success" }) : "");
  const message = end.kind === "exited" ? `command terminated with non-zero exit code: exit status ${end.code}` : end.message;
  if (!isJson) return utf8(message);
  const why =
    end.kind === "exited"
      ? { reason: "NonZeroExitCode", details: { causes: [{ reason: "ExitCode", message: String(end.code) }] } }
      : { reason: "InternalError", details: { causes: [{ message: end.message }] }, code: 500 };
  return utf8(encodeJson({ metadata: {}, status: "Failure", message, ...why }));
}

class Resizes {
  #listener: ((size: { width: number; height: number }) => void) | undefined;
  #last: { width: number; height: number } | undefined;
  on(listener: (size: { width: number; height: number }) => void): void {
    this.#listener = listener;
    if (this.#last !== undefined) listener(this.#last);
  }
  receiveMessage(text: string): void {
    for (const line of text.split("\n")) {
      const [width, height] = [/"Width":\s*(\d+)/, /"Height":\s*(\d+)/].map((field) => field.exec(line)?.[1]);
      if (width === undefined || height === undefined) continue;
      this.#last = { width: Number(width), height: Number(height) };
      this.#listener?.(this.#last);
    }
  }
}

// ---------------------------------------------------------------- SPDY

const SPDY_PROTOCOLS = ["v4.channel.k8s.io", "v3.channel.k8s.io", "v2.channel.k8s.io", "channel.k8s.io"];

/** The first of the client's protocols that is served, "" if it names none; undefined if it names only others. */
export function spdyProtocolOf(request: IncomingRequest, served: readonly string[]): string | undefined {
  const asked = (request.header("x-stream-protocol-version") ?? "")
    .split(",")
    .map((p) => p.trim())
    .filter((p) => p !== "");
  return asked.length === 0 ? "" : asked.find((p) => served.includes(p));
}
export const spdyHeaders = (protocol: string): Readonly<Record<string, string>> => ({
  Upgrade: "SPDY/3.1",
  ...(protocol === "" ? {} : { "X-Stream-Protocol-Version": protocol }),
});

function overSpdy(upgrading: Upgrading, wanted: Wanted): Opening {
  const { request } = upgrading;
  const protocol = spdyProtocolOf(request, SPDY_PROTOCOLS);
  if (protocol === undefined) {
    const asked = request.header("x-stream-protocol-version");
    return { kind: "refused", why: `unable to negotiate protocol: client supports [${asked}], server accepts ${SPDY_PROTOCOLS}` };
  }
  return { kind: "accepted", headers: spdyHeaders(protocol), open: () => openSpdy(upgrading, wanted, protocol) };
}
async function openSpdy({ socket, head }: Upgrading, wanted: Wanted, protocol: string): Promise<Opened | undefined> {
  // The first version's clients do not open a stream for resizes.
  const hasResize = wanted.tty && /^v[34]\./.test(protocol);
  const accepted = acceptStreams(socket, ["error", ...namesOf(wanted), ...(hasResize ? ["resize"] : [])], STREAMS_MS_MAX);
  if (head.length > 0) socket.unshift(head);
  const opened = await accepted;
  return opened && spdyCommand(opened.connection, opened.streams, wanted.tty, protocol.startsWith("v4."));
}
const namesOf = (w: Wanted): readonly string[] => [
  ...(w.stdin ? ["stdin"] : []),
  ...(w.stdout ? ["stdout"] : []),
  // A terminal has one output.
  ...(w.stderr && !w.tty ? ["stderr"] : []),
];

function spdyCommand(connection: SpdyConnection, streams: ReadonlyMap<string, SpdyStream>, tty: boolean, isJson: boolean): Opened {
  const gone = new AbortController();
  const resizes = new Resizes();
  void connection.closed.then(() => gone.abort());
  streams.get("resize")?.on("data", (bytes: Bytes) => resizes.receiveMessage(utf8Text(bytes)));
  // No data is expected on these streams, but their end must be noticed.
  for (const name of ["error", "stdout", "stderr"]) streams.get(name)?.resume();
  return {
    streams: {
      stdin: streams.get("stdin"),
      stdout: streams.get("stdout"),
      stderr: streams.get("stderr"),
      tty,
      onResize: (listener) => resizes.on(listener),
      signal: gone.signal,
    },
    finish: (end) => {
      const error = streams.get("error") as SpdyStream;
      const outputs = [streams.get("stdout"), streams.get("stderr")].flatMap((s) => s ?? []);
      void Promise.all(outputs.map(ended)).then(() => {
        error.end(statusOf(end, isJson), () => connection.close());
      });
    },
  };
}
/** Resolves when all that was written has left, or can leave no more. */
const ended = (stream: Writable): Promise<void> =>
  new Promise((resolve) => {
    if (stream.destroyed || stream.writableFinished) return resolve();
    stream.once("finish", resolve);
    stream.once("close", resolve);
    stream.end();
  });

// ---------------------------------------------------------------- WebSocket channels

const CHANNEL = { stdin: 0, stdout: 1, stderr: 2, error: 3, resize: 4, close: 255 } as const;
const WEBSOCKET_PROTOCOLS = [
  "v5.channel.k8s.io",
  "v4.channel.k8s.io",
  "v4.base64.channel.k8s.io",
  "channel.k8s.io",
  "base64.channel.k8s.io",
];

/** A message for a channel: its number in the first byte, or as a digit before base64. */
const tagged = (channel: number, bytes: Bytes, isBase64: boolean): Bytes =>
  isBase64 ? utf8(`${channel}${Buffer.from(bytes).toString("base64")}`) : Buffer.concat([new Uint8Array([channel]), bytes]);
function untagged(message: Bytes, isBase64: boolean): { readonly channel: number; readonly bytes: Bytes } {
  const first = message[0] ?? CHANNEL.close;
  if (!isBase64) return { channel: first, bytes: message.subarray(1) };
  return { channel: first - 48, bytes: Buffer.from(utf8Text(message.subarray(1)), "base64") };
}

function overChannels({ request, socket, head }: Upgrading, wanted: Wanted): Opening {
  const protocol = protocolOf(request, WEBSOCKET_PROTOCOLS);
  const headers = protocol === undefined ? undefined : buildHandshakeHeaders(request, protocol);
  if (protocol === undefined || headers === undefined) return { kind: "refused", why: "unable to negotiate protocol" };
  const isBase64 = protocol.includes("base64");
  const open = async (): Promise<Opened> => {
    const messages = new WebSocketStream(socket, head, { text: isBase64 });
    return channelCommand(messages, wanted, { isBase64, isJson: /^v[45]/.test(protocol) });
  };
  return { kind: "accepted", headers, open };
}

function channelCommand(
  messages: WebSocketStream,
  wanted: Wanted,
  { isBase64, isJson }: { readonly isBase64: boolean; readonly isJson: boolean },
): Opened {
  const gone = new AbortController();
  const resizes = new Resizes();
  const stdin = wanted.stdin ? new PassThrough() : undefined;
  // Output for a disconnected client is dropped, because the command may keep writing until it is killed.
  const output = (channel: number): Writable =>
    new Writable({ write: (chunk: Bytes, _encoding, done) => void messages.write(tagged(channel, chunk, isBase64), () => done()) });
  const stdout = wanted.stdout ? output(CHANNEL.stdout) : undefined;
  const stderr = wanted.stderr && !wanted.tty ? output(CHANNEL.stderr) : undefined;
  messages.on("close", () => gone.abort());
  messages.on("end", () => stdin?.end());
  messages.on("data", (message: Bytes) => {
    const { channel, bytes } = untagged(message, isBase64);
    if (channel === CHANNEL.stdin && stdin !== undefined && !stdin.writableEnded) holdUntilTaken(messages, stdin, bytes);
    if (channel === CHANNEL.resize) resizes.receiveMessage(utf8Text(bytes));
    if (channel === CHANNEL.close && bytes[0] === CHANNEL.stdin) stdin?.end();
  });
  // Clients take the first message, even an empty one, as the sign that the command has started.
  if (stdout ?? stderr) messages.write(tagged(stdout ? CHANNEL.stdout : CHANNEL.stderr, new Uint8Array(0), isBase64));
  return {
    streams: { stdin, stdout, stderr, tty: wanted.tty, onResize: (listener) => resizes.on(listener), signal: gone.signal },
    finish: (end) => {
      const status = statusOf(end, isJson);
      void Promise.all([stdout, stderr].flatMap((s) => s ?? []).map(ended)).then(() => {
        if (status.length > 0) messages.write(tagged(CHANNEL.error, status, isBase64));
        messages.end();
        setTimeout(() => messages.destroy(), LINGER_MS).unref();
      });
    },
  };
}
/** If a command does not read its input, pause the client instead of buffering without limit. */
function holdUntilTaken(from: Readable, to: Writable, bytes: Bytes): void {
  if (to.write(bytes)) return;
  from.pause();
  const on = (): void => {
    to.off("drain", on);
    to.off("close", on);
    from.resume();
  };
  to.on("drain", on);
  to.on("close", on);
}
