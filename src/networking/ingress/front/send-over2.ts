import { type ClientHttp2Session, type ClientHttp2Stream, constants } from "node:http2";
import { sinkOf, sourceOf } from "./flow.ts";
import { asObject, endToEnd } from "./headers.ts";
import type { Backend, Headers, Outgoing, Sent, SentHandlers } from "./messages.ts";

export interface SentStream {
  readonly stream: ClientHttp2Stream;
  readonly sent: Sent;
}
export function sendOver2(session: ClientHttp2Session, to: Backend, outgoing: Outgoing, { answered, failed }: SentHandlers): SentStream {
  const { method, authority, path, hasBody } = outgoing;
  const { host: _host, ...headers } = asObject(outgoing.headers);
  const host = authority === "" ? {} : { ":authority": authority };
  const own = { ":method": method, ":path": path, ":scheme": to.isSecure ? "https" : "http", ...host };
  const stream = session.request({ ...headers, ...own }, { endStream: !hasBody, waitForTrailers: hasBody });
  let sentTrailers: Headers = {};
  let trailers: Headers = {};
  let isAnswered = false;
  stream.on("wantTrailers", () => {
    if (!stream.closed && !stream.destroyed) stream.sendTrailers(sentTrailers);
  });
  stream.on("trailers", (fields) => (trailers = endToEnd(fields)));
  stream.on("response", (fields, flags) => {
    isAnswered = true;
    const isWhole = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
    answered({
      status: fields[":status"] ?? 0,
      headers: endToEnd(fields),
      isWhole,
      body: sourceOf(stream),
      trailers: () => (stream.rstCode === 0 ? trailers : undefined),
    });
  });
  stream.on("error", (error) => failed(error, stream.rstCode));
  // A stream that the backend cancels reports no error.
  stream.on("close", () => {
    if (!isAnswered || stream.rstCode !== constants.NGHTTP2_NO_ERROR) failed(new Error("it ended the request"), stream.rstCode);
  });
  const end = (fields: Headers): void => {
    sentTrailers = fields;
    stream.end();
  };
  return { stream, sent: { body: sinkOf(stream), end, abort: () => stream.close(constants.NGHTTP2_CANCEL) } };
}
