import type { IncomingMessage } from "node:http";
import { type Bytes, concatBytes, utf8Text } from "../base/index.ts";

/** The body of an answer as text. Rejects if it is longer than `bytesMax`, which also closes the connection. */
export async function answerText(response: IncomingMessage, bytesMax: number): Promise<string> {
  const parts: Bytes[] = [];
  let length = 0;
  for await (const part of response as AsyncIterable<Buffer>) {
    length += part.length;
    if (length > bytesMax) throw new Error(`the answer is longer than ${bytesMax} bytes`);
    parts.push(part);
  }
  return utf8Text(concatBytes(parts));
}
