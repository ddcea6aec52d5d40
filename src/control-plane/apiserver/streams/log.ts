import type { IncomingMessage } from "node:http";
import { badRequest, internalError } from "../../../kube/meta/index.ts";
import { type Bytes, concatBytes, utf8, utf8Text } from "../../../lib/base/index.ts";
import { buildHandshakeHeaders, dialText, hostPort, isWebSocket, protocolOf, streamed, WebSocketStream } from "../../../lib/http/index.ts";
import { type ApiRequest, type ApiResponse, type StreamHandlers, textResponse, type Upgrade } from "../chain/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { refusedBy, unnamed } from "./errors.ts";
import { REFUSAL_BYTES_MAX } from "./limits.ts";
import { containerOf, nodePlace, podOf } from "./location.ts";
import { logQuery } from "./options.ts";
import type { StreamParts } from "./parts.ts";

/** GET pods/x/log: what the node's endpoint has of it, as text, or in messages of a WebSocket. */
export async function logAction(x: Exchange, { reader, outgoings }: StreamParts): Promise<ApiResponse> {
  const { name, namespace } = x.info;
  const { container: wanted, query } = logQuery(x.info.query, name);
  const pod = await podOf(reader, namespace, name);
  const container = containerOf(pod, wanted);
  // Nothing can have been said before there is a node.
  if (!pod.spec.nodeName) return { kind: "bytes", code: 204, headers: new Map(), body: [] };
  const place = await nodePlace(reader, pod.spec.nodeName);
  const path = `/containerLogs/${namespace}/${name}/${container}?${query}`;
  const headers = ["Host", hostPort(place), "User-Agent", "kube-apiserver"];
  const sent = await outgoings
    .send({ place, method: "GET", path, headers, body: undefined, signal: x.request.signal })
    .catch((error: Error) => {
      throw unnamed(`Get "https://${hostPort(place)}${path}": ${dialText(error, place)}`);
    });
  if (sent.kind === "upgraded") {
    sent.socket.destroy();
    throw unnamed("a node upgraded what was no upgrade");
  }
  const code = sent.response.statusCode ?? 0;
  if (code < 200 || code > 206) await refuse(code, sent.response, name);
  const upgrade = isWebSocket(x.request) ? x.request.raw?.upgrade : undefined;
  if (upgrade !== undefined) return asMessages(x.request, upgrade, sent.response);
  return streamed(200, new Map([["content-type", "text/plain"]]), sent.response);
}

async function refuse(code: number, response: IncomingMessage, name: string): Promise<never> {
  if (code >= 300 && code < 400) {
    response.destroy();
    throw unnamed("redirects forbidden");
  }
  const text = await beginningOf(response);
  if (code === 500) throw internalError(text);
  if (code === 400) throw badRequest(text);
  throw refusedBy(code, text, { group: "", resource: "pods/log" }, name);
}
/** Reads the beginning of an error response; the client gets no more than that. */
export async function beginningOf(response: IncomingMessage): Promise<string> {
  const parts: Bytes[] = [];
  let length = 0;
  for await (const part of response as AsyncIterable<Bytes>) {
    parts.push(part);
    length += part.length;
    if (length >= REFUSAL_BYTES_MAX) break;
  }
  return utf8Text(concatBytes(parts).subarray(0, REFUSAL_BYTES_MAX));
}

// ---------------------------------------------------------------- WebSocket

const BASE64 = "base64.binary.k8s.io";
const PROTOCOLS = ["binary.k8s.io", BASE64];

function asMessages(request: ApiRequest, upgrade: Upgrade, log: IncomingMessage): ApiResponse {
  const protocol = protocolOf(request, PROTOCOLS);
  const accepted = buildHandshakeHeaders(request, protocol ?? "");
  if (accepted === undefined || protocol === undefined) {
    log.destroy();
    return accepted === undefined ? textResponse(400, "", new Map([["sec-websocket-version", "13"]])) : textResponse(403, "");
  }
  const headers = new Map(Object.entries({ Connection: "Upgrade", ...accepted }));
  return { kind: "stream", code: 101, headers, start: () => forwardLog(log, upgrade, protocol === BASE64) };
}

function forwardLog(log: IncomingMessage, { socket, head }: Upgrade, isText: boolean): StreamHandlers {
  const messages = new WebSocketStream(socket, head, { text: isText });
  const piece = (bytes: Bytes): Bytes => (isText ? utf8(Buffer.from(bytes).toString("base64")) : bytes);
  // The first message is empty: clients take it as the sign that the connection works.
  const source = streamed(101, new Map(), log, { first: utf8(""), piece }).start({
    write: (bytes) => messages.write(bytes),
    end: () => void messages.end(),
    get queuedBytes() {
      return messages.writableLength;
    },
  });
  const closed = (): void => {
    source.closed();
    messages.destroy();
  };
  messages.on("drain", () => source.drained());
  // Messages from the client are ignored, but its close frame ends the log.
  messages.resume().once("end", closed);
  return { drained: () => {}, closed };
}
