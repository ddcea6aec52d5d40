import { encodeJson, parseJson } from "../../../../lib/base/json/index.ts";
import { withQuery } from "../../parts/live.ts";
import { secret } from "../../session.ts";

/** A command in a container, over Kubernetes' own protocol: the first byte of each message says what it is. */
const PROTOCOL = "v5.channel.k8s.io";
const CHANNEL = { input: 0, output: 1, errors: 2, end: 3, size: 4 } as const;
const MESSAGE_CHARS_MAX = 16 * 1024;

export interface Container {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}
export interface Taker {
  readonly begun: () => void;
  readonly output: (text: string) => void;
  readonly ended: (why: string) => void;
}
export interface Exec {
  type(text: string): void;
  resize(columns: number, rows: number): void;
  close(): void;
}

export function exec({ namespace, pod, container }: Container, command: readonly string[], taker: Taker): Exec {
  const path = withQuery(`/api/v1/namespaces/${namespace}/pods/${pod}/exec`, { container, stdin: "true", stdout: "true", tty: "true" });
  const words = command.map((word) => `&command=${encodeURIComponent(word)}`).join("");
  const socket = new WebSocket(new URL(path + words, location.href.replace(/^http/, "ws")), [PROTOCOL, `page.${secret()}`]);
  socket.binaryType = "arraybuffer";
  const decoder = new TextDecoder();
  const encoder = new TextEncoder();
  let isOver = false;
  const end = (why: string): void => {
    if (!isOver) taker.ended(why);
    isOver = true;
  };
  socket.onopen = taker.begun;
  socket.onmessage = ({ data }: MessageEvent<ArrayBuffer>) => {
    const bytes = new Uint8Array(data);
    const rest = bytes.subarray(1);
    if (bytes[0] === CHANNEL.output || bytes[0] === CHANNEL.errors) taker.output(decoder.decode(rest, { stream: true }));
    else if (bytes[0] === CHANNEL.end) end(reasonIn(decoder.decode(rest)));
  };
  socket.onclose = () => end("The connection ended: the container, its node or the master is gone, or it is not running.");
  const send = (channel: number, text: string): void => {
    if (socket.readyState !== WebSocket.OPEN) return;
    const bytes = encoder.encode(text);
    const message = new Uint8Array(bytes.length + 1);
    message[0] = channel;
    message.set(bytes, 1);
    socket.send(message);
  };
  return {
    type: (text) => {
      for (let i = 0; i < text.length; i += MESSAGE_CHARS_MAX) send(CHANNEL.input, text.slice(i, i + MESSAGE_CHARS_MAX));
    },
    resize: (Width, Height) => send(CHANNEL.size, encodeJson({ Width, Height })),
    close: () => {
      isOver = true;
      socket.close();
    },
  };
}

function reasonIn(text: string): string {
  const { status, message = "" } = parseJson(text) as { readonly status?: string; readonly message?: string };
  return status === "Success" ? "It ended." : message;
}
