import {
  ANY,
  BOOL,
  BYTES,
  type CelType,
  DOUBLE,
  DURATION,
  DYN,
  INT,
  listOf,
  mapOf,
  NULL,
  optionalOf,
  param,
  STRING,
  TIMESTAMP,
  TYPE,
  typeName,
  UINT,
} from "./celtypes.ts";
import { type FunctionRow, functionTable } from "./functions.ts";
import { ARITHMETIC } from "./libraries/arithmetic.ts";
import { AUTHORIZATION } from "./libraries/authorizer.ts";
import { COMPARISON } from "./libraries/comparison.ts";
import { CONVERSIONS } from "./libraries/conversions.ts";
import { NAMED_FORMATS } from "./libraries/formats.ts";
import { JSON_PATCH } from "./libraries/json-patch.ts";
import { LISTS } from "./libraries/lists.ts";
import { NETWORK_TYPES, NETWORKS } from "./libraries/networks.ts";
import { OPTIONALS } from "./libraries/optionals.ts";
import { QUANTITIES } from "./libraries/quantities.ts";
import { REGULAR_EXPRESSIONS } from "./libraries/regex.ts";
import { SEMVERS } from "./libraries/semvers.ts";
import { STRINGS } from "./libraries/strings.ts";
import { TIMES } from "./libraries/times.ts";
import { URLS } from "./libraries/urls.ts";

/** Everything an expression may call in Kubernetes 1.36, by name: one row a function. */
export const FUNCTIONS: ReadonlyMap<string, FunctionRow> = functionTable([
  ...COMPARISON,
  ...ARITHMETIC,
  ...CONVERSIONS,
  ...STRINGS,
  ...REGULAR_EXPRESSIONS,
  ...TIMES,
  ...LISTS,
  ...OPTIONALS,
  ...URLS,
  ...NETWORKS,
  ...QUANTITIES,
  ...SEMVERS,
  ...NAMED_FORMATS,
  ...AUTHORIZATION,
]);
/** And what mutation policies may call besides. */
export const MUTATION_FUNCTIONS: ReadonlyMap<string, FunctionRow> = functionTable(JSON_PATCH);

const A = param("A");
/** Names that denote types. */
export const TYPE_NAMES: ReadonlyMap<string, CelType> = new Map(
  [
    BOOL,
    BYTES,
    DOUBLE,
    DURATION,
    INT,
    listOf(A),
    mapOf(A, param("B")),
    NULL,
    STRING,
    TIMESTAMP,
    TYPE,
    UINT,
    optionalOf(DYN),
    ANY,
    ...NETWORK_TYPES,
  ].map((type) => [typeName(type), type]),
);
