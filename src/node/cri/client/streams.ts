import http from "node:http";
import type { Duplex, Readable, Writable } from "node:stream";
import { type Bytes, concatBytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import { SpdyConnection, type SpdyStream } from "../../../lib/http/index.ts";
import { CriError, type ProcessStreams } from "../api/index.ts";
import { CONNECT_MS_MAX, STATUS_BYTES_MAX } from "./limits.ts";

/** Runs the streams of `exec` or `attach` over the address that the runtime answered. Resolves with the process's exit code. */
export async function followCommand(url: string, streams: ProcessStreams): Promise<number> {
  const connection = await upgrade(url, "v4.channel.k8s.io");
  const leave = (): void => connection.close();
  streams.signal.addEventListener("abort", leave, { once: true });
  try {
    const status = readText(connection.open({ streamtype: "error" }));
    const stdin = streams.stdin === undefined ? undefined : connection.open({ streamtype: "stdin" });
    const outputs = [copyOutput(connection, "stdout", streams.stdout), copyOutput(connection, "stderr", streams.stderr)];
    if (streams.tty) sendSizes(connection.open({ streamtype: "resize" }), streams);
    if (stdin !== undefined) streams.stdin?.pipe(stdin);
    const text = await status;
    await Promise.all(outputs);
    if (stdin !== undefined) streams.stdin?.unpipe(stdin);
    return exitCodeOf(text);
  } finally {
    streams.signal.removeEventListener("abort", leave);
    connection.close();
  }
}

function sendSizes(resizes: SpdyStream, streams: ProcessStreams): void {
  resizes.resume();
  streams.onResize(({ width, height }) => resizes.write(utf8(`${JSON.stringify({ Width: width, Height: height })}\n`)));
}

function copyOutput(connection: SpdyConnection, name: string, output: Writable | undefined): Promise<void> {
  if (output === undefined) return Promise.resolve();
  const stream = connection.open({ streamtype: name });
  stream.pipe(output, { end: false });
  return ended(stream);
}
const ended = (stream: Readable): Promise<void> =>
  new Promise((resolve) => {
    stream.once("end", resolve);
    stream.once("close", resolve);
  });

async function readText(stream: Readable): Promise<string> {
  const parts: Bytes[] = [];
  let length = 0;
  stream.on("data", (bytes: Bytes) => {
    length += bytes.length;
    if (length <= STATUS_BYTES_MAX) parts.push(bytes);
  });
  await ended(stream);
  return utf8Text(concatBytes(parts));
}

interface EndStatus {
  readonly status?: string;
  readonly reason?: string;
  readonly message?: string;
  readonly details?: { readonly causes?: readonly { readonly reason?: string; readonly message?: string }[] };
}
function exitCodeOf(text: string): number {
  if (text === "") return 0;
  const status = JSON.parse(text) as EndStatus;
  if (status.status === "Success") return 0;
  const cause = status.details?.causes?.find(({ reason }) => reason === "ExitCode");
  if (status.reason === "NonZeroExitCode" && cause !== undefined) return Number(cause.message);
  throw new CriError("unknown", status.message ?? text);
}

/** A connection to a port of a pod, over the address that the runtime answered. What the runtime says of a failure destroys the stream. */
export async function followPort(url: string, port: number): Promise<Duplex> {
  const connection = await upgrade(url, "portforward.k8s.io");
  const headers = { port: String(port), requestID: "0" };
  const error = connection.open({ ...headers, streamtype: "error" });
  error.end();
  const data = connection.open({ ...headers, streamtype: "data" });
  void readText(error).then((text) => {
    if (text !== "") data.destroy(new CriError("unknown", text));
  });
  data.once("close", () => connection.close());
  return data;
}

/** Opens a SPDY session with the server that a runtime names. */
function upgrade(url: string, protocol: string): Promise<SpdyConnection> {
  return new Promise((resolve, reject) => {
    const headers = { Connection: "Upgrade", Upgrade: "SPDY/3.1", "X-Stream-Protocol-Version": protocol };
    const request = http.request(url, { method: "POST", headers, agent: false, timeout: CONNECT_MS_MAX });
    request.once("error", (error) => reject(new CriError("unavailable", error.message, { cause: error })));
    request.once("timeout", () => request.destroy(new Error(`no answer of ${new URL(url).host}`)));
    request.once("response", (response) => {
      void readText(response).then((text) => reject(new CriError("unknown", text.trim() || `HTTP ${response.statusCode}`)));
    });
    request.once("upgrade", (_response, socket, head) => {
      socket.setTimeout(0);
      if (head.length > 0) socket.unshift(head);
      resolve(new SpdyConnection(socket, { side: "client", onStream: (stream) => stream.destroy() }));
    });
    request.end();
  });
}
