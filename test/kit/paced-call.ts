import { type ClientHttp2Session, constants } from "node:http2";
import { MESSAGE_HEAD_BYTES, messageHead } from "../../src/lib/wire/grpc/messages.js";

/** This is called after each chunk. The client reads on when it resolves with "more". */
export type Pace = (receivedBytes: number) => Promise<"more" | "cancel">;
export type PacedOutcome = { readonly status: string; readonly message?: Buffer };

/** Makes a unary gRPC call whose response is read at the caller's pace. Only a call with the status "0" has a message. */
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
  if (data.readUInt32BE(1) !== data.length - MESSAGE_HEAD_BYTES) throw new Error("the message does not have its announced length");
  return { status, message: data.subarray(MESSAGE_HEAD_BYTES) };
}
