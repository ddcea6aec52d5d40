export { PROTO_FILES } from "./gen/descriptors.js";
export { JsonError, JsonNumber, type JsonValue, jsonValues, lineAndColumn, positionOf } from "./json.js";
export { EMPTY, Reader, readBytes, readCounter, readInt64, readSigned, readUint64, Writer, writeCounter, writeId } from "./protobuf.js";
export { messageFromJson, messageToJson } from "./protojson.js";
export { bytesFieldSize, fieldSize, ID_BYTES_MAX, idVarint, putBytesField, putField, putId, putVarint, varintSize } from "./varint.js";
