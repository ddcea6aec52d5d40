export { encodeJson, indentJson } from "./encode.ts";
export { bigintIfAltered, parseJson } from "./parse.ts";
export { type JsonEntry, JsonFaultError, JsonReader, type JsonShapes } from "./reader.ts";
