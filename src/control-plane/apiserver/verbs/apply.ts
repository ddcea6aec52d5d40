import {
  badRequest,
  conflict,
  failure,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  parseApiVersion,
  StatusError,
} from "../../../kube/meta/index.ts";
import {
  type Applied,
  ApplyConflicts,
  ApplyProblem,
  apply,
  namedObject,
  strategicMismatch,
  type Write,
} from "../../../kube/patch/index.ts";
import {
  applyDefaults,
  DecodeError,
  type KindSchema,
  type ParsedYaml,
  parseJsonText,
  toNormalForm,
  withoutExact,
} from "../../../kube/schema/index.ts";
import { utf8Text } from "../../../lib/base/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { groupResource } from "../registry/index.ts";
import { type Exchange, targetOf } from "./exchange.ts";
import type { WriteOptions } from "./options.ts";
import { withOwnersOf, writeOf } from "./ownership.ts";
import { isLarge, noteBodySize, pause } from "./pieces.ts";
import type { outputOf } from "./respond.ts";
import { authorizeCreation, checkName, checkNamespace, saved, write } from "./write.ts";
import { parseYamlWithoutBlocking } from "./yaml-body.ts";

interface Given {
  readonly value: JsonObject;
  /** Texts of keys that stand twice. */
  readonly repeated: readonly string[];
}

/** PATCH application/apply-patch+yaml: the one form that may create. */
export async function applyVerb(
  x: Exchange,
  how: { readonly body: Uint8Array; readonly options: WriteOptions; readonly output: ReturnType<typeof outputOf> },
): Promise<ApiResponse> {
  const { body, options, output } = how;
  noteBodySize(x.request, body.length);
  const given = await parseApplied(x, utf8Text(body));
  if (isLarge(x)) await pause(x);
  const on = x.info.subresource === "" || x.part?.createOnApply ? "either" : "object";
  return saved(x, await write(x, options, { on, merge: (live) => applied(x, live, given, options) }), output);
}

/** The body as it was sent. Throws the 400 for what is no object. */
export async function parseApplied(x: Exchange, text: string): Promise<Given> {
  return asObject(parsedAsJson(text) ?? (await parsedAsYaml(x, text)));
}
function asObject({ value, repeated }: ParsedYaml): Given {
  if (value === null) return { value: {}, repeated };
  if (isObject(value)) return { value, repeated };
  const word = Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value === "string" ? "string" : "number";
  const why = `json: cannot unmarshal ${word} into Go value of type map[string]interface {}`;
  throw badRequest(`error decoding patch: error unmarshaling JSON: while decoding JSON: ${why}`);
}
async function parsedAsYaml(x: Exchange, text: string): Promise<ParsedYaml> {
  try {
    return await parseYamlWithoutBlocking(x, text);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    // Kubernetes converts the patch to JSON for the audit log first, unless it looks like JSON already.
    const stage = looksLikeJson(text) ? "error decoding patch: error converting YAML to JSON" : "error encoding patch";
    throw badRequest(`${stage}: ${error.message}`);
  }
}
const looksLikeJson = (text: string): boolean => text.trimStart().startsWith("{");
/** Most clients send JSON, which reads much faster; what repeats a key or is no JSON after all is read as YAML. */
function parsedAsJson(text: string): ParsedYaml | undefined {
  if (!looksLikeJson(text)) return undefined;
  try {
    const { value, repeated } = parseJsonText(text);
    return repeated.size > 0 ? undefined : { value: withoutExact(value), repeated: [] };
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}

/** The object after the apply. */
function applied(x: Exchange, live: KubeObject | undefined, given: Given, options: WriteOptions): Soon<KubeObject> {
  checkType(x.found.version.schema(), given.value);
  const merging = withOwnersOf(x, () => merged(live, given, writeOf(x, options.fieldManager), options));
  return whenAvailable(merging, ({ object }) => checkApplied(x, live, object, given, options));
}
function checkApplied(
  x: Exchange,
  live: KubeObject | undefined,
  result: KubeObject,
  given: Given,
  options: WriteOptions,
): Soon<KubeObject> {
  tellRepeated(x, given, options);
  const object: KubeObject = { ...result, metadata: { ...result.metadata } };
  if (live === undefined) {
    const { uid } = object.metadata;
    const why = `uid mismatch: the provided object specified uid ${uid}, and no existing object was found`;
    if (uid) throw conflict(groupResource(targetOf(x)), x.info.name, why);
    // It would be a precondition of what is not there.
    delete object.metadata.resourceVersion;
  }
  checkNamespace(x, object);
  checkName(x, object);
  return live === undefined ? authorizeCreation(x).then(() => object) : object;
}

function checkType({ gvk: { group, version, kind } }: KindSchema, value: JsonObject): void {
  const text = (field: string): string => (typeof value[field] === "string" ? value[field] : "");
  const gv = parseApiVersion(text("apiVersion")) ?? { group: "", version: "" };
  if (gv.group !== group || gv.version !== version || text("kind") !== kind) {
    throw badRequest(`invalid object type: ${gv.group}/${gv.version}, Kind=${text("kind")}`);
  }
  const metadata = value["metadata"];
  const owners = isObject(metadata) ? metadata["managedFields"] : undefined;
  if (owners !== undefined && owners !== null) throw badRequest("metadata.managedFields must be nil");
}

/** An apply of an object of another kind that stands for the stored one: a Scale. */
export function appliedAs(write: Write, live: KubeObject, given: Given, options: WriteOptions): KubeObject {
  checkType(write.kind, given.value);
  return merged(live, given, write, options).object;
}
function merged(live: KubeObject | undefined, given: Given, write: Write, options: WriteOptions): Applied {
  const application = { write, applied: given.value, force: options.force === true };
  try {
    return apply(live, application, (value) => settled(write.kind, value, given.value));
  } catch (error) {
    if (error instanceof ApplyConflicts) throw conflicting(error);
    throw error instanceof ApplyProblem ? internal(error.message) : error;
  }
}
/** The merged value as an object of its kind, with defaults. */
function settled(kind: KindSchema, value: Json, sent: JsonObject): KubeObject {
  const mismatch = kind.protobuf ? strategicMismatch(kind.root, value) : undefined;
  try {
    if (mismatch !== undefined) throw new DecodeError("type", mismatch);
    // Kubernetes takes disallowed nulls out of what is created or updated, and not out of what is applied.
    return applyDefaults(kind, toNormalForm(value, kind, { fieldValidation: "ignore", keepsNulls: true }).object);
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    const { group, version, kind: name } = kind.gvk;
    const why = `unable to convert unstructured object to ${group}/${version}, Kind=${name}: ${error.message}`;
    throw new ApplyProblem(`failed to convert new object (${namedObject(sent)}) to proper version: ${why}`);
  }
}
const internal = (message: string): StatusError =>
  new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
const conflicting = (error: ApplyConflicts): StatusError =>
  failure("Conflict", error.message, {
    details: {
      causes: error.causes.map(({ manager, path }) => ({
        reason: "FieldManagerConflict",
        message: `conflict with ${manager}`,
        field: path,
      })),
    },
  });

function tellRepeated(x: Exchange, { repeated }: Given, { fieldValidation }: WriteOptions): void {
  if (repeated.length === 0 || fieldValidation === "ignore") return;
  if (fieldValidation === "strict") {
    const problems = `yaml: unmarshal errors:\n  ${repeated.join("\n  ")}`;
    throw badRequest(`error strict decoding patch: error converting YAML to JSON: ${problems}`);
  }
  for (const text of repeated) x.warnings.add(text);
}
