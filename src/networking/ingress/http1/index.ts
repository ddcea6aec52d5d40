export { BodyReader, type Fields, type Framing, readFields, writeFields, writeRequestLine } from "../../../lib/wire/http1/index.ts";
export { isClaim } from "./claims.ts";
export { type RequestHead, readRequestHead } from "./request-head.ts";
export { type ResponseHead, readResponseHead } from "./response-head.ts";
