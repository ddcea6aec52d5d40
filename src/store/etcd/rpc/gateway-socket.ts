import type { IncomingMessage } from "node:http";
import { judgePage, type PagePolicy } from "../../../lib/wire/http/index.ts";
import {
  buildHandshakeHeaders,
  chargeConnectionMemory,
  headBytes,
  isWebSocket,
  type Upgrade,
  WebSocketStream,
} from "../../../lib/wire/socket/index.ts";
import { certificateNames } from "./certificate-names.ts";
import type { GatewayRequest, GatewayResponse, LiveBody } from "./gateway.ts";
import { serverNameOf } from "./wire-server.ts";

/** Serves a request that asks for another protocol. False: it is an ordinary request here. */
export type TakeUpgrade = (upgrade: Upgrade) => boolean;
type Serve = (request: GatewayRequest) => Promise<GatewayResponse | undefined>;

const BEARER = "Bearer";
const PATH = "/v3/";

/**
 * The gateway over WebSockets, as etcd serves it: each message of the client is a part of the request's body, each line of the answer a message.
 * A watch can be changed while it runs, which HTTP/1.1 does not allow. Source: grpc-websocket-proxy.
 */
export function gatewayUpgrades(gateway: Serve, pages: PagePolicy, messageBytesMax: number): TakeUpgrade {
  return ({ request, socket, head }) => {
    const header = (name: string): string | undefined => request.headers[name]?.toString();
    const path = (request.url ?? "/").split("?")[0] as string;
    if (!isWebSocket({ header }) || !path.startsWith(PATH)) return false;
    socket.on("error", () => {});
    const refuse = (status: string, why: string): true => {
      const lines = [
        ["content-type", "text/plain; charset=utf-8"],
        ["x-content-type-options", "nosniff"],
        ["connection", "close"],
      ] as const;
      socket.end(Buffer.concat([headBytes(`HTTP/1.1 ${status}`, lines), Buffer.from(`${why}\n`)]));
      return true;
    };
    // Browsers let any page open a WebSocket to any address: the server has to check the origin.
    const { host, origin } = request.headers;
    const verdict = judgePage({ host, origin, serverName: serverNameOf(socket) }, pages);
    if (verdict.kind === "refused") return refuse(`${verdict.status} Refused`, verdict.message);
    const protocol = header("sec-websocket-protocol") ?? "";
    const accepted = buildHandshakeHeaders({ header }, protocol.startsWith(BEARER) ? BEARER : "");
    if (accepted === undefined) return refuse("400 Bad Request", "a WebSocket begins with Sec-WebSocket-Key and Sec-WebSocket-Version: 13");
    socket.write(headBytes("HTTP/1.1 101 Switching Protocols", [["Connection", "Upgrade"], ...Object.entries(accepted)]));
    const stream = new WebSocketStream(socket, head, { text: true, bytesMax: messageBytesMax });
    const keep = (bytes: number): void => chargeConnectionMemory(socket, bytes);
    const headers = { authorization: tokenOf(request, protocol), "user-agent": header("user-agent") };
    const certificateName = certificateNames.get(socket);
    void converse(gateway, { path, headers, certificateName, stream, bytesMax: messageBytesMax, keep }).catch(() => stream.destroy());
    return true;
  };
}

/** A page cannot set headers for a WebSocket: its token comes as a second protocol, "Bearer, TOKEN", or as the cookie `token`. */
function tokenOf({ headers }: IncomingMessage, protocol: string): string | undefined {
  const cookie = /(?:^|; ?)token=([^;]*)/.exec(headers.cookie ?? "")?.[1];
  if (cookie !== undefined) return `${BEARER} ${cookie}`;
  const at = protocol.indexOf(`${BEARER},`);
  return at < 0 ? undefined : `${BEARER} ${protocol.slice(at + BEARER.length + 1).trim()}`;
}

interface Talk {
  readonly path: string;
  readonly headers: Readonly<Record<string, string | undefined>>;
  readonly certificateName: string | undefined;
  readonly stream: WebSocketStream;
  readonly bytesMax: number;
  readonly keep: (bytes: number) => void;
}
async function converse(gateway: Serve, { path, headers, certificateName, stream, bytesMax, keep }: Talk): Promise<void> {
  const abort = new AbortController();
  // A client that closes its side wants no more answers.
  for (const event of ["end", "close"]) stream.once(event, () => abort.abort());
  const body: LiveBody = {
    bytesMax,
    follow: (reader) => {
      stream.on("data", (message: Uint8Array) => reader.piece(`${Buffer.from(message).toString("utf8")}\n`));
      stream.once("end", () => reader.ended());
      stream.once("close", () => reader.ended());
    },
  };
  // Whatever the client's request says: its WebSocket began with a GET.
  const answer = await gateway({ method: "POST", path, headers, certificateName, body, signal: abort.signal, keep });
  for await (const piece of typeof answer?.body === "string" ? [answer.body] : (answer?.body ?? [])) {
    if (abort.signal.aborted) break;
    // Bytes are always one line with its newline.
    const line = typeof piece === "string" ? piece.trimEnd() : piece.subarray(0, -1);
    if (line.length > 0 && !stream.write(line)) await drained(stream);
  }
  stream.end();
}
/** Waits for the stream to drain. No requests are read meanwhile, because each would add a response. */
const drained = (stream: WebSocketStream): Promise<void> =>
  new Promise((resolve) => {
    const done = (): void => {
      stream.off("drain", done).off("close", done).resume();
      resolve();
    };
    stream.pause().on("drain", done).on("close", done);
  });
