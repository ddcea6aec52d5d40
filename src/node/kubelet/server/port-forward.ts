import { type Duplex, PassThrough, pipeline, Writable } from "node:stream";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import {
  buildHandshakeHeaders,
  forwardStream,
  isWebSocket,
  protocolOf,
  SpdyConnection,
  type SpdyStream,
  WebSocketStream,
} from "../../../lib/http/index.ts";
import type { HttpResponse } from "../../../lib/http/types.ts";
import { spdyHeaders, spdyProtocolOf } from "./command.ts";
import { PORTS_MAX } from "./limits.ts";
import { switchProtocol, textResponse, type Upgrading } from "./responses.ts";

export interface ForwardedPod {
  readonly name: string;
  /** Opens a connection to a port of the pod; rejects with the message for the client. */
  connect(port: number): Promise<Duplex>;
}

const SPDY = "portforward.k8s.io";
/** SPDY whose bytes are carried in binary messages. */
const TUNNEL = "SPDY/3.1+portforward.k8s.io";
const CHANNELS = "v4.channel.k8s.io";
const PROTOCOLS = [TUNNEL, CHANNELS];

export function servePortForward(upgrading: Upgrading, ports: readonly number[], pod: ForwardedPod): HttpResponse {
  const { request, socket, head } = upgrading;
  const refuse = (why: string): HttpResponse => textResponse(403, `unable to upgrade: ${why}`);
  if (!isWebSocket(request)) {
    const spdy = spdyProtocolOf(request, [SPDY]);
    if (spdy === undefined) return refuse("unable to negotiate protocol");
    return switchProtocol(upgrading, spdyHeaders(spdy), () => {
      if (head.length > 0) socket.unshift(head);
      overSpdy(socket, pod);
    });
  }
  const protocol = protocolOf(request, PROTOCOLS);
  const headers = protocol === undefined || protocol === "" ? undefined : buildHandshakeHeaders(request, protocol);
  if (headers === undefined) return refuse("unable to negotiate protocol");
  if (protocol === CHANNELS && (ports.length === 0 || ports.length > PORTS_MAX)) return refuse("ports are missing or too many");
  return switchProtocol(upgrading, headers, () => {
    const messages = new WebSocketStream(socket, head);
    if (protocol === TUNNEL) overSpdy(messages, pod);
    else overChannels(messages, ports, pod);
  });
}

// ---------------------------------------------------------------- SPDY

/** Two streams a connection, named by its request id: one for the data, one for what goes wrong. */
function overSpdy(io: Duplex, pod: ForwardedPod): void {
  const errors = new Map<string, SpdyStream>();
  const connection = new SpdyConnection(io, {
    side: "server",
    onStream: (stream) => {
      const id = stream.header("requestid");
      const type = stream.header("streamtype");
      const port = Number(stream.header("port"));
      if (!(port > 0 && port < 65_536) || (type !== "data" && type !== "error")) return connection.refuse(stream);
      connection.reply(stream);
      if (type === "error") {
        errors.set(id, stream);
        stream.resume();
        stream.once("close", () => errors.delete(id));
        return;
      }
      void forwardStream(stream, pod.connect(port), (why) => errors.get(id)?.write(utf8(errorText(pod, port, why)))).then(() =>
        errors.get(id)?.end(),
      );
    },
  });
}
/** Kubernetes' words; its uid is empty here too. */
const errorText = ({ name }: ForwardedPod, port: number, why: string): string =>
  `error forwarding port ${port} to pod ${name}, uid : ${why}`;

// ---------------------------------------------------------------- channels

/** The n-th port has the channels 2n for data and 2n+1 for errors; each begins with the port, low byte first. */
function overChannels(messages: WebSocketStream, ports: readonly number[], pod: ForwardedPod): void {
  let open = ports.length;
  // Clients without a number of the connection wait for this end.
  const isOver = (): void => {
    if (--open === 0) messages.end();
  };
  const inputs = ports.map((port, i) => {
    const send = (channel: number, bytes: Bytes, done?: () => void): void =>
      void messages.write(Buffer.concat([new Uint8Array([channel]), bytes]), done);
    const name = new Uint8Array([port & 255, port >> 8]);
    send(2 * i, name);
    send(2 * i + 1, name);
    const input = new PassThrough();
    const output = new Writable({ write: (chunk: Bytes, _encoding, done) => send(2 * i, chunk, done) });
    pod.connect(port).then(
      (target) => {
        if (messages.destroyed) return void target.destroy();
        messages.once("close", () => target.destroy());
        input.pipe(target);
        pipeline(target, output, (error) => {
          if (error) send(2 * i + 1, utf8(errorText(pod, port, error.message)));
          isOver();
        });
      },
      (error: Error) => {
        send(2 * i + 1, utf8(errorText(pod, port, error.message)));
        input.resume();
        isOver();
      },
    );
    return input;
  });
  messages.on("data", (message: Bytes) => {
    const channel = message[0] ?? 255;
    const input = channel % 2 === 0 ? inputs[channel / 2] : undefined;
    if (input === undefined || input.write(message.subarray(1))) return;
    messages.pause();
    input.once("drain", () => messages.resume());
  });
  messages.on("end", () => {
    for (const input of inputs) input.end();
    messages.end();
  });
}
