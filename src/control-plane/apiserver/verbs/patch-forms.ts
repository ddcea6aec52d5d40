import {
  badRequest,
  copyFields,
  copyJson,
  encodeJson,
  failure,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  parseApiVersion,
  renderValue,
  StatusError,
} from "../../../kube/meta/index.ts";
import {
  applyJsonPatch,
  applyMergePatch,
  applyStrategicPatch,
  checkOperations,
  goText,
  jsonPatchProblems,
  PatchError,
  repeatedFields,
  strategicMismatch,
} from "../../../kube/patch/index.ts";
import {
  applyDefaults,
  type Decoded,
  DecodeError,
  type KindSchema,
  kindSchema,
  NO_REPEATED_KEYS,
  type ParsedText,
  parseJsonText,
  toNormalForm,
} from "../../../kube/schema/index.ts";
import { utf8Text } from "../../../lib/base/index.ts";
import type { Soon } from "../../../lib/host/index.ts";
import { fromStored, toStored } from "../registry/index.ts";
import { keepEmptyOwners, kindMissing, wrongKind } from "./body.ts";
import { noteEmptied } from "./emptied.ts";
import type { Exchange } from "./exchange.ts";
import type { WriteOptions } from "./options.ts";

/** The forms that change what is there; apply is another matter. */
export type PatchForm = "json" | "merge" | "strategic";

/** Returns a copy of the patch that the caller may change, because a write that has lost a race applies the patch again. */
type ReadPatch = () => ParsedText;

/** Throws if the text is no JSON. Kubernetes reports that before it reads the object. */
export function parsePatch(text: Uint8Array): ReadPatch {
  const parse = (): ParsedText => parseJsonText(utf8Text(text));
  try {
    const unused = [parse()];
    return () => unused.pop() ?? parse();
  } catch (error) {
    throw error instanceof DecodeError ? badRequest("invalid JSON patch") : error;
  }
}

/** A client in this process may pass a value instead of text. */
export function readPatch({ request }: Exchange): Soon<ReadPatch> {
  const { value } = request;
  return value === undefined ? request.body().then(parsePatch) : () => ({ value: copyJson(value), repeated: NO_REPEATED_KEYS });
}

export interface GivenPatch {
  readonly form: PatchForm;
  readonly read: ReadPatch;
  readonly options: WriteOptions;
}
/** What a patch made of an object, before anything is checked. */
interface Outcome {
  readonly value: Json;
  /** How a text shows what was wrong. */
  readonly shown: () => string;
  readonly problems: readonly string[];
}

/** The object after the patch, in the request's version, with defaults. Never changes `current`. */
export function patchedObject(x: Exchange, current: KubeObject, patch: GivenPatch): Soon<KubeObject> {
  const kind = x.found.version.schema();
  const outcome = applyPatchForm(current as Json, kind, patch);
  return patch.form === "strategic" ? decodeStrategic(x, kind, outcome, patch.options, current) : decodePatched(x, outcome, patch.options);
}
/** The same for an object of another kind that stands for the stored one: a Scale. */
export function patchedAs(x: Exchange, kind: KindSchema, current: KubeObject, patch: GivenPatch): KubeObject {
  const outcome = applyPatchForm(current as Json, kind, patch);
  if (patch.form === "strategic") return decodeStrategic(x, kind, outcome, patch.options, current);
  const { fieldValidation } = patch.options;
  return applyDefaults(
    kind,
    decoded(x, outcome, patch.options, () => toNormalForm(outcome.value, kind, { fieldValidation })),
  );
}

function applyPatchForm(current: Json, kind: KindSchema, { form, read, options }: GivenPatch): Outcome {
  const isChecked = options.fieldValidation !== "ignore";
  const parsed = read();
  const problems = !isChecked ? [] : form === "json" ? jsonPatchProblems(parsed).map((p) => `json patch ${p}`) : repeatedFields(parsed);
  try {
    if (form === "strategic") {
      const { value, rest } = applyStrategicPatch(current, patchObject(parsed.value, ""), kind);
      return { value, shown: () => JSON.stringify(goText(rest)), problems };
    }
    if (form === "merge" && isChecked && parsed.value !== null) patchObject(parsed.value, DECODING);
    if (form === "json" && isChecked) checkOperations(parsed.value);
    const value = form === "json" ? applyJsonPatch(current, parsed.value) : applyMergePatch(current, parsed.value);
    return { value, shown: () => renderValue(encodeJson(value)), problems };
  } catch (error) {
    throw error instanceof PatchError ? refused(error, form === "json" && isChecked ? DECODING : "") : error;
  }
}
const DECODING = "error decoding patch: ";

function patchObject(value: Json, prefix: string): JsonObject {
  if (value === null) return {};
  if (isObject(value)) return value;
  const word = Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value === "string" ? "string" : "number";
  throw badRequest(`${prefix}json: cannot unmarshal ${word} into Go value of type map[string]interface {}`);
}

function refused(error: PatchError, prefix: string): StatusError {
  const { message } = error;
  switch (error.kind) {
    case "malformed":
      return badRequest(`${prefix}${message}`);
    case "failed":
      return failure("Invalid", "the server rejected our request due to an error in our request", { details: {} });
    case "copiesTooLarge":
      return failure("Invalid", message, { details: {} });
    case "tooLarge":
      return failure("RequestEntityTooLarge", `Request entity too large: ${message}`);
    case "unmergeable":
      return new StatusError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", message, code: 500 });
  }
}

/** The version that a patched object says it is in: a patch may change that. */
async function decodePatched(x: Exchange, outcome: Outcome, options: WriteOptions): Promise<KubeObject> {
  const asked = x.found.version;
  const version = versionOf(x, outcome);
  const kind = version.schema();
  const object = decoded(x, outcome, options, () =>
    isObject(outcome.value) && !outcome.value["apiVersion"]
      ? internal(outcome.value, kind)
      : toNormalForm(outcome.value, kind, { fieldValidation: options.fieldValidation }),
  );
  applyDefaults(kind, object);
  keepEmptyOwners(outcome.value, object);
  if (version === asked) return object;
  const stored = await toStored(x.found.row, version, object, x.work);
  return (await fromStored(x.found.row, asked, [stored], x.work))[0] as KubeObject;
}
function versionOf(x: Exchange, { value, shown }: Outcome) {
  const { row, version } = x.found;
  if (!isObject(value)) return version;
  const apiVersion = typeof value["apiVersion"] === "string" ? value["apiVersion"] : "";
  const said = typeof value["kind"] === "string" ? value["kind"] : "";
  if (row.custom !== undefined && said !== row.kind)
    throw said === "" ? undecodable(shown(), kindMissing(value)) : wrongKind(row, said, value);
  if (row.custom !== undefined && apiVersion === "") throw undecodable(shown(), "Object 'apiVersion' is missing");
  const kind = said || row.kind;
  if (apiVersion === "" && kind === row.kind) return version;
  const gv = parseApiVersion(apiVersion);
  if (gv === undefined) throw undecodable(shown(), `unexpected GroupVersion string: ${apiVersion}`);
  const served = gv.group === row.group && kind === row.kind ? row.versions.find((v) => v.name === gv.version) : undefined;
  if (served !== undefined) return served;
  const isKnown = kindSchema({ ...gv, kind }) !== undefined;
  const why = isKnown
    ? `converting (${gv.version}.${kind}) to (${row.group || "core"}.${row.kind}): unknown conversion`
    : `no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)} in scheme "trimast.go:1"`;
  throw undecodable(shown(), why);
}
/** Without an apiVersion Kubernetes decodes its internal version, whose fields have other names and whose metadata is at the root. */
function internal(value: JsonObject, kind: KindSchema): Decoded {
  const meta = kind.root.fields.get("metadata")?.schema;
  const names = meta?.kind === "object" ? meta.fields : new Map();
  const metadata: JsonObject = {};
  const problems: string[] = [];
  for (const key of Object.keys(value).sort()) {
    if (names.has(key)) metadata[key] = value[key] as Json;
    else if (key !== "kind" && key !== "apiVersion") problems.push(`unknown field ${JSON.stringify(key)}`);
  }
  return { ...toNormalForm({ metadata }, kind, { fieldValidation: "ignore" }), problems };
}

function decodeStrategic(x: Exchange, kind: KindSchema, outcome: Outcome, options: WriteOptions, current: KubeObject): KubeObject {
  const mismatch = strategicMismatch(kind.root, outcome.value, current as Json);
  if (mismatch !== undefined) throw undecodable(outcome.shown(), mismatch);
  const kept = keptFields(x, outcome.value, current);
  const normal = new Set(kept.map((field) => current[field] as Json));
  if (current.metadata.managedFields !== undefined) normal.add(current.metadata.managedFields as Json);
  const object = decoded(x, outcome, options, () => {
    const result = toNormalForm(outcome.value, kind, { fieldValidation: options.fieldValidation, normal });
    return { ...result, problems: [...result.problems].sort() };
  });
  keepEmptyOwners(outcome.value, object);
  return kept.length === 0 ? applyDefaults(kind, object) : defaultedBut(kept, kind, object);
}
/** What the subresource does not write and the patch did not touch: most patches are of a status, beside a spec that is much larger. */
function keptFields({ part }: Exchange, patched: Json, current: KubeObject): readonly string[] {
  const reset = (part?.strategy.resetFields ?? []).flatMap((path) => (path.length === 1 && path[0] !== "metadata" ? path : []));
  return reset.filter((field) => isObject(patched) && isObject(patched[field]) && patched[field] === current[field]);
}
/** These fields are shared with the stored object and stay as they are; all others get defaults. */
function defaultedBut(kept: readonly string[], kind: KindSchema, object: KubeObject): KubeObject {
  const others = copyFields(object);
  for (const field of kept) delete others[field];
  applyDefaults(kind, others);
  for (const field in others) if (!kept.includes(field)) object[field] = others[field];
  return object;
}
/** Warnings or a 422 for what is not in the schema, and for what cannot be read at all. */
function decoded(x: Exchange, outcome: Outcome, { fieldValidation }: WriteOptions, decode: () => Decoded): KubeObject {
  try {
    const { object, problems, emptied } = decode();
    noteEmptied(x, emptied);
    if (fieldValidation === "ignore") return object;
    const all = [...outcome.problems, ...problems];
    if (all.length > 0 && fieldValidation === "strict") throw undecodable(outcome.shown(), `strict decoding error: ${all.join(", ")}`);
    for (const text of all) x.warnings.add(text);
    return object;
  } catch (error) {
    throw error instanceof DecodeError ? undecodable(outcome.shown(), error.message) : error;
  }
}
function undecodable(shown: string, why: string): StatusError {
  const message = `Invalid value: ${shown}: ${why}`;
  return failure("Invalid", ` "" is invalid: patch: ${message}`, {
    details: { causes: [{ reason: "FieldValueInvalid", message, field: "patch" }] },
  });
}
