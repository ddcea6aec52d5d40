import { type ClientHttp2Session, constants } from "node:http2";
import { KVService } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { MESSAGE_HEAD_BYTES, messageHead } from "../../src/lib/wire/grpc/messages.ts";

/** This is called after each chunk. The client reads on when it resolves with "more". */
export type Pace = (receivedBytes: number) => Promise<"more" | "cancel">;
export type PacedOutcome = { readonly status: string; readonly message?: Buffer; readonly messages?: readonly Buffer[] };

/** Makes a gRPC call whose response is read at the caller's pace. Only a call with the status "0" has messages, and `message` is the last. */
export async function pacedCall(session: ClientHttp2Session, path: string, request: Uint8Array, pace?: Pace): Promise<PacedOutcome> {
  const stream = session.request({ ":method": "POST", ":path": path, "content-type": "application/grpc" });
  const chunks: Buffer[] = [];
  let [status, receivedBytes] = ["disconnected", 0];
  for (const event of ["response", "trailers"])
    stream.on(event, (headers: Record<string, string>) => {
      status = headers["grpc-status"] ?? status;
    });
  stream.end(Buffer.concat([messageHead(request.length), request]));
  try {
    for await (const chunk of stream) {
      chunks.push(chunk);
      receivedBytes += chunk.length;
      if ((await pace?.(receivedBytes)) !== "cancel") continue;
      stream.close(constants.NGHTTP2_CANCEL);
      return { status: "cancelled" };
    }
  } catch {
    return { status: "disconnected" };
  }
  if (status !== "0") return { status };
  const data = Buffer.concat(chunks);
  const messages: Buffer[] = [];
  for (let at = 0; at < data.length;) {
    const end = at + MESSAGE_HEAD_BYTES + data.readUInt32BE(at + 1);
    if (end > data.length) throw new Error("a message does not have its announced length");
    messages.push(data.subarray(at + MESSAGE_HEAD_BYTES, end));
    at = end;
  }
  const message = messages.at(-1);
  if (message === undefined || (messages.length > 1 && path !== KVService.rangeStream.path)) throw new Error(`${messages.length} messages`);
  return { status, message, messages };
}
