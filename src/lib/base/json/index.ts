export { encodeJson, indentJson } from "./encode.js";
export { bigintIfAltered, parseJson } from "./parse.js";
export { type JsonEntry, JsonFaultError, JsonReader, type JsonShapes } from "./reader.js";
