export { BodyReader, type Framing } from "./body-reader.ts";
export { type Fields, type PartedLines, partLines, readFields, writeFields, writeRequestLine } from "./fields.ts";
export { HEAD_BYTES_MAX } from "./limits.ts";
