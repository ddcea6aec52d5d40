export { type Body, parsedYamlBody, readBody, valueBody } from "./body.js";
export { applySchemaDefaults } from "./custom/defaults.js";
export { coerceEmbedded } from "./custom/embedded.js";
export { CustomKind } from "./custom/kind.js";
export { prune, pruneNulls } from "./custom/prune.js";
export { additionalNode, type SchemaRule, type Structural, structuralOf, type ValueChecks } from "./custom/structural.js";
export { asVersion, inKeyOrder, settleStored } from "./custom.js";
export { applyDefaults, mirrorAliases } from "./defaults/apply.js";
export { decodeProtobuf, protobufKind } from "./envelope.js";
export { DecodeError } from "./errors.js";
export { type Decoded, decodeJson, decodeStoredJson, parseJsonBody, toNormalForm } from "./json.js";
export { allKinds, allTypes, kindSchema, schemaOf } from "./kinds.js";
export { NESTING_MAX } from "./limits.js";
export { unionsOf } from "./messages.js";
export { type Emptied, type FieldValidation, withoutExact } from "./normalize.js";
export { NO_REPEATED_KEYS, type ParsedText, parseJsonText } from "./parse.js";
export { createListItemEncoder, encodeListFrame, encodeProtobuf, encodeWatchEvent } from "./protobuf-write.js";
export type { FieldSchema, KindSchema, ListSchema, MapSchema, ObjectSchema, ScalarType, Schema } from "./types.js";
export { childOf, fieldAt, pathText, schemaAt, walk } from "./walk.js";
export {
  decodeYaml,
  encodeYaml,
  type ParsedYaml,
  parseLegacyYaml,
  parseManifestYaml,
  parseStrictYaml,
  parseYaml,
  parseYamlSteps,
} from "./yaml.js";
export { zeroOf } from "./zero.js";
