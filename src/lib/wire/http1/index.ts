export { BodyReader, type Framing } from "./body-reader.js";
export { type Fields, type PartedLines, partLines, readFields, writeFields, writeRequestLine } from "./fields.js";
export { HEAD_BYTES_MAX } from "./limits.js";
