import type { Bytes } from "../../../lib/base/index.ts";

/** Limit of TLS' first message. Longer ones are left to the handshake, which refuses them. */
export const HELLO_BYTES_MAX = 32 * 1024;
const [RECORD_HANDSHAKE, RECORD_HEADER_BYTES] = [22, 5];
const [CLIENT_HELLO, MESSAGE_HEADER_BYTES] = [1, 4];
const [VERSION_BYTES, RANDOM_BYTES, TYPE_BYTES] = [2, 32, 1];
const SERVER_NAME = 0;

/** "more": the message is not complete yet. undefined: the client names no host, or does not speak TLS. */
export function readServerName(bytes: Bytes): string | undefined | "more" {
  const message = readMessage(bytes);
  if (message === "more" || message === undefined) return message;
  try {
    return serverNameIn(new Reader(message));
  } catch (error) {
    if (error instanceof RangeError) return undefined;
    throw error;
  }
}

/** The first handshake message, which may be spread over several records. Source: RFC 8446, 5.1. */
function readMessage(bytes: Bytes): Buffer | undefined | "more" {
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
  const parts: Buffer[] = [];
  for (let at = 0; at < all.length;) {
    if (all[at] !== RECORD_HANDSHAKE) return undefined;
    if (at + RECORD_HEADER_BYTES > all.length) break;
    const end = at + RECORD_HEADER_BYTES + all.readUInt16BE(at + RECORD_HEADER_BYTES - 2);
    parts.push(all.subarray(at + RECORD_HEADER_BYTES, end));
    at = end;
  }
  const message = Buffer.concat(parts);
  if (message.length > 0 && message[0] !== CLIENT_HELLO) return undefined;
  const isWhole = message.length >= MESSAGE_HEADER_BYTES && message.length >= MESSAGE_HEADER_BYTES + message.readUIntBE(1, 3);
  if (isWhole) return message;
  return all.length > HELLO_BYTES_MAX ? undefined : "more";
}
/** Sources: RFC 8446, 4.1.2, and RFC 6066, 3. */
function serverNameIn(message: Reader): string | undefined {
  message.take(MESSAGE_HEADER_BYTES + VERSION_BYTES + RANDOM_BYTES);
  // The session's id, ciphers, compressions.
  for (const lengthBytes of [1, 2, 1]) message.list(lengthBytes);
  const extensions = message.list(2);
  while (extensions.hasMore) {
    const type = extensions.number(2);
    const extension = extensions.list(2);
    if (type !== SERVER_NAME) continue;
    const names = extension.list(2);
    names.take(TYPE_BYTES);
    return names.list(2).rest.toString("latin1");
  }
  return undefined;
}

/** Throws a RangeError beyond the end. */
class Reader {
  rest: Buffer;
  constructor(bytes: Buffer) {
    this.rest = bytes;
  }
  get hasMore(): boolean {
    return this.rest.length > 0;
  }
  take(length: number): Buffer {
    if (length > this.rest.length) throw new RangeError("the message ends early");
    const taken = this.rest.subarray(0, length);
    this.rest = this.rest.subarray(length);
    return taken;
  }
  number(bytes: number): number {
    return this.take(bytes).readUIntBE(0, bytes);
  }
  /** After its length, which has so many bytes. */
  list(lengthBytes: number): Reader {
    return new Reader(this.take(this.number(lengthBytes)));
  }
}
