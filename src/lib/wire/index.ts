export { PROTO_FILES } from "./gen/descriptors.ts";
export { JsonError, JsonNumber, type JsonValue, jsonValues, lineAndColumn, positionOf } from "./json.ts";
export { EMPTY, Reader, readBytes, readCounter, readInt64, readSigned, readUint64, Writer, writeCounter, writeId } from "./protobuf.ts";
export { messageFromJson, messageToJson } from "./protojson.ts";
export { bytesFieldSize, fieldSize, ID_BYTES_MAX, idVarint, putBytesField, putField, putId, putVarint, varintSize } from "./varint.ts";
