export type { Http2Handlers, Http2Options } from "./connection.ts";
export { Http2Connection } from "./connection.ts";
export { ERROR, FLAG, FRAME, FRAME_HEADER_BYTES, PREFACE } from "./constants.ts";
export type { HeaderList } from "./hpack.ts";
export { encodeHeaders, HpackDecoder, heapBytesOf } from "./hpack.ts";
export { HpackEncoder, type RepeatedBlock, repeatedBlock } from "./hpack-encoder.ts";
export * as HTTP2_LIMITS from "./limits.ts";
export { writeOutput } from "./output.ts";
export type { HeaderBlock, Http2Stream } from "./stream.ts";
