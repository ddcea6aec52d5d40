export { MESSAGE_BYTES_MAX } from "./limits.ts";
export { HEADER_BYTES, questionType, type ReadQuery, read16, readAddresses, readName, readQuery, readRecords } from "./read.ts";
export { type Answer, CODE, type Query, type Question, type RecordData, type ResourceRecord, TYPE } from "./types.ts";
export { udpBytesMax, writeAnswer, writeQuery, writeRefusal } from "./write.ts";
