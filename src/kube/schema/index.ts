export { type Body, parsedYamlBody, readBody, valueBody } from "./body.ts";
export { applySchemaDefaults } from "./custom/defaults.ts";
export { coerceEmbedded, repairMetadata } from "./custom/embedded.ts";
export { CustomKind } from "./custom/kind.ts";
export { prune, pruneNulls } from "./custom/prune.ts";
export { additionalNode, type SchemaRule, type Structural, structuralOf, type ValueChecks } from "./custom/structural.ts";
export { asVersion, inKeyOrder, settleStored } from "./custom.ts";
export { applyDefaults, mirrorAliases } from "./defaults/apply.ts";
export { dropDisabledFields, listDisabledFields } from "./disabled-fields.ts";
export { decodeProtobuf, protobufKind } from "./envelope.ts";
export { DecodeError } from "./errors.ts";
export { type Decoded, decodeJson, decodeStoredJson, parseJsonBody, toNormalForm } from "./json.ts";
export { indexByKind, type KindTable } from "./kind-table.ts";
export { allKinds, allTypes, kindInRelease, kindSchema, releaseOfKind, schemaOf } from "./kinds.ts";
export { NESTING_MAX } from "./limits.ts";
export { unionsOf } from "./messages.ts";
export { type Emptied, type FieldValidation, withoutExact } from "./normalize.ts";
export { NO_REPEATED_KEYS, type ParsedText, parseJsonText } from "./parse.ts";
export { createListItemEncoder, encodeListFrame, encodeProtobuf, encodeWatchEvent } from "./protobuf-write.ts";
export type { FieldSchema, KindSchema, ListSchema, MapSchema, ObjectSchema, ScalarType, Schema } from "./types.ts";
export { childOf, fieldAt, pathText, schemaAt, walk } from "./walk.ts";
export {
  decodeYaml,
  encodeYaml,
  type ParsedYaml,
  parseLegacyYaml,
  parseManifestDocuments,
  parseManifestSteps,
  parseStrictYaml,
  parseYaml,
  parseYamlSteps,
} from "./yaml.ts";
export { zeroOf } from "./zero.ts";
