import { apiVersionOf, internalError, type Json, KUBERNETES_RELEASE, type KubeObject, parseApiVersion } from "../../../kube/meta/index.ts";
import {
  allKinds,
  applyDefaults,
  decodeProtobuf,
  decodeStoredJson,
  type KindSchema,
  kindSchema,
  protobufKind,
  toNormalForm,
} from "../../../kube/schema/index.ts";
import { asBuffer, type Bytes, latin1 } from "../../../lib/base/index.ts";
import { renewVersion } from "../resources/index.ts";
import { formatOf, isComplete } from "../storage/index.ts";

const LENIENT = { fieldValidation: "ignore" } as const;

/**
 * Reads an object that Kubernetes or an earlier release wrote, in whatever version it was stored then: converted to the stored version of today,
 * with the defaults of today. Without them, a field that did not exist then would seem to be changed by every update.
 */
export function readOther(value: Bytes, today: KindSchema): KubeObject {
  const own = formatOf(value) === "protobuf" ? readProtobuf(value, today) : readJson(value, today);
  const isToday = own.apiVersion === apiVersionOf(today.gvk);
  return applyDefaults(today, isToday ? own : toNormalForm(renewVersion(own) as Json, today, LENIENT).object);
}

function readProtobuf(value: Bytes, today: KindSchema): KubeObject {
  const { apiVersion, kind } = protobufKind(value);
  return decodeProtobuf(value, schemaOf(apiVersion, kind, today));
}
function readJson(value: Bytes, today: KindSchema): KubeObject {
  const parsed = decodeStoredJson(asBuffer(value).toString("utf8"));
  return toNormalForm(parsed as Json, schemaOf(parsed.apiVersion, parsed.kind, today), LENIENT).object;
}

function schemaOf(apiVersion: string, kind: string, today: KindSchema): KindSchema {
  if (!apiVersion || apiVersion === apiVersionOf(today.gvk)) return today;
  const gv = parseApiVersion(apiVersion);
  const schema = gv && kindSchema({ ...gv, kind });
  if (schema === undefined)
    throw internalError(`a stored object is a ${apiVersion} ${kind}, which Kubernetes ${KUBERNETES_RELEASE} cannot read either`);
  return schema;
}

const JSON_HEAD_BYTES = 512;
/** Matches only consecutive leading members. Built-in kinds begin with these two, and a custom object may nest the same names in any field. */
const HEAD = /[{,]\s*"(apiVersion|kind)":\s*"([^"\\]*)"\s*/gy;
/** The version of a built-in kind that no table here has; undefined: it can be read. Custom kinds may have any. */
export function unknownVersion(value: Bytes): string | undefined {
  if (isComplete(value)) return undefined;
  const format = formatOf(value);
  if (format !== "json" && format !== "protobuf") return undefined;
  const { apiVersion = "", kind = "" } = format === "protobuf" ? envelopeOf(value) : headOf(value);
  const gv = parseApiVersion(apiVersion);
  if (gv === undefined || kind === "" || kindSchema({ ...gv, kind }) !== undefined) return undefined;
  return builtinGroups().has(gv.group) ? `${apiVersion} ${kind}` : undefined;
}
/** A damaged envelope names no version. Its object stays in the cache, where requests for it fail and an unsafe deletion can remove it. */
function envelopeOf(value: Bytes): ReturnType<typeof headOf> {
  try {
    return protobufKind(value);
  } catch {
    return {};
  }
}
function headOf(value: Bytes): { readonly apiVersion?: string; readonly kind?: string } {
  const text = latin1(value.subarray(0, JSON_HEAD_BYTES));
  return Object.fromEntries([...text.matchAll(HEAD)].map(([, name, said]) => [name, said]));
}
let groups: ReadonlySet<string> | undefined;
function builtinGroups(): ReadonlySet<string> {
  groups ??= new Set(allKinds().map(({ group }) => group));
  return groups;
}
