export { BodyReader, type Fields, type Framing, readFields, writeFields, writeRequestLine } from "../../../lib/wire/http1/index.js";
export { isClaim } from "./claims.js";
export { type RequestHead, readRequestHead } from "./request-head.js";
export { type ResponseHead, readResponseHead } from "./response-head.js";
