export type { CelType } from "./celtypes.ts";
export * as celTypes from "./celtypes.ts";
export { compile } from "./compile.ts";
export {
  BOOL_DECL,
  type DeclField,
  type DeclType,
  DYN_DECL,
  field,
  INT_DECL,
  listDecl,
  mapDecl,
  objectDecl,
  STRING_DECL,
  scalar,
  sizesBelow,
  TIMESTAMP_DECL,
  withName,
} from "./decltypes.ts";
export { declareLater, environment } from "./environment.ts";
export { escapeName, unescapeName } from "./escaping.ts";
export { evaluate } from "./evaluate.ts";
export { fromJson, fromSchema, toJson } from "./json.ts";
export { AUTHORIZER, authorizerValue, RESOURCE_CHECK, requestResourceValue } from "./libraries/authorizer.ts";
export { QUANTITY, quantityValue } from "./libraries/quantities.ts";
export { compileRegex } from "./libraries/regex.ts";
export { semverValue } from "./libraries/semvers.ts";
export { CALL_COST_MAX, OBJECT_COST_MAX, RULE_ESTIMATE_MAX, SCHEMA_ESTIMATE_MAX } from "./limits.ts";
export { declTypeOf, maxCardinality } from "./schema.ts";
export type {
  Activation,
  AuthorizationDecision,
  AuthorizationQuestion,
  Authorize,
  Compiled,
  ConstructedTypes,
  Environment,
  Evaluated,
  Program,
  SchemaJson,
} from "./types.ts";
export {
  ArrayList,
  CelError,
  CelList,
  CelMap,
  type CelValue,
  ConstructedObject,
  elements,
  lazyMap,
  Optional,
  type Result,
} from "./values.ts";
