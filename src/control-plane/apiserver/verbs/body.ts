import {
  apiVersionOf,
  badRequest,
  encodeJson,
  failure,
  invalid,
  invalidObject,
  isObject,
  type Json,
  type KubeObject,
  parseApiVersion,
  type StatusError,
} from "../../../kube/meta/index.ts";
import {
  applyDefaults,
  type Body,
  type Decoded,
  DecodeError,
  type FieldValidation,
  type KindSchema,
  kindSchema,
  parsedYamlBody,
  readBody,
  valueBody,
} from "../../../kube/schema/index.ts";
import { type Bytes, utf8Text } from "../../../lib/base/index.ts";
import { noteEmptied } from "./emptied.ts";
import type { Exchange } from "./exchange.ts";
import { bodyFormat, type Format } from "./negotiation.ts";
import { isLarge, noteBodySize, pause } from "./pieces.ts";
import { parseYamlWithoutBlocking } from "./yaml-body.ts";

/** The body as an object of `kind` with its defaults; warnings or a 400 for what is not in the schema. */
export async function bodyObject(
  x: Exchange,
  kind: KindSchema,
  fieldValidation: FieldValidation,
  /** Versions of the same kind that differ in nothing else. */
  alike: readonly string[] = [],
): Promise<KubeObject> {
  const format = bodyFormat(x.request.header("content-type"));
  const how = { format, fieldValidation, alike, versions: versionsOf(x), isUpdate: x.info.verb === "update" };
  const { object, problems, emptied, otherVersion } = ofValue(x, kind, how) ?? (await ofBytes(x, kind, how));
  refuseOrWarn(x, kind, problems, fieldValidation);
  noteEmptied(x, emptied);
  // Errors in fields come first: a custom object is decoded completely, in the version that it names, before its version is checked.
  if (otherVersion) throw otherVersion;
  const complete = applyDefaults(kind, object);
  x.request.noteObject?.(complete);
  return complete;
}

async function ofBytes(x: Exchange, kind: KindSchema, how: How): Promise<DecodedBody> {
  const bytes = await x.request.body();
  noteBodySize(x.request, bytes.length);
  try {
    const body = how.format === "yaml" ? await yamlBodyOf(x, bytes) : readBody(bytes, how.format);
    const decoded = decodeAs(body, kind, how);
    if (isLarge(x)) await pause(x);
    return decoded;
  } catch (error) {
    throw error instanceof DecodeError ? undecodable(error, bytes, kind) : error;
  }
}
export const yamlBodyOf = async (x: Exchange, bytes: Bytes): Promise<Body> => parsedYamlBody(await parseYamlWithoutBlocking(x, bytes));

type Versions = (apiVersion: string) => KindSchema | undefined;
const versionsOf =
  (x: Exchange): Versions =>
  (apiVersion) => {
    const { group, versions } = x.found.row;
    return versions.find((v) => apiVersionOf({ group, version: v.name }) === apiVersion)?.schema();
  };

interface How {
  readonly format: Format;
  readonly fieldValidation: FieldValidation;
  readonly alike: readonly string[];
  readonly versions: Versions;
  readonly isUpdate: boolean;
}
type DecodedBody = Decoded & { readonly otherVersion: StatusError | undefined };

/**
 * Uses the value from a client in this process, which sent no text. Returns undefined if it is invalid: the error is then derived from the
 * text.
 */
function ofValue(x: Exchange, kind: KindSchema, how: How): DecodedBody | undefined {
  const { value } = x.request;
  if (value === undefined || how.format !== "json") return undefined;
  try {
    return decodeAs(valueBody(value), kind, how);
  } catch (error) {
    if (error instanceof DecodeError) return undefined;
    throw error;
  }
}
function decodeAs(body: Body, kind: KindSchema, how: How): DecodedBody {
  const otherVersion = checkKind(body, kind, how);
  const said = otherVersion && how.versions(body.apiVersion);
  // A body is decoded for every write: V8 takes microseconds to add a field to what it spreads.
  const decoded = body.decode(said ?? kind, how);
  if (how.isUpdate) keepEmptyOwners(body.value, decoded.object);
  const { object, problems, emptied } = decoded;
  return { object, problems, emptied, otherVersion };
}
function undecodable(error: DecodeError, bytes: Bytes, kind: KindSchema): StatusError {
  const { kind: name, version } = kind.gvk;
  if (error.kind === "type") return badRequest(`${name} in version "${version}" cannot be handled as a ${name}: ${error.message}`);
  return badRequest(`the object provided is unrecognized (must be of type ${name}): ${error.message} (${head(bytes)})`);
}
/** An empty managedFields list resets the owners, but normalization removes empty lists, so restore it here. */
export function keepEmptyOwners(value: Json | undefined, object: KubeObject): void {
  const metadata = isObject(value) ? value["metadata"] : undefined;
  const given = isObject(metadata) ? metadata["managedFields"] : undefined;
  if (Array.isArray(given) && given.length === 0) object.metadata.managedFields = [];
}

/** A built-in kind's body may omit its apiVersion and kind, but must not contradict them. For a custom object, the mismatch is returned. */
function checkKind(
  body: Body,
  kind: KindSchema,
  how: { readonly alike: readonly string[]; readonly fieldValidation: FieldValidation },
): StatusError | undefined {
  const { group, version, kind: name } = kind.gvk;
  if (body.kind === name && body.apiVersion === apiVersionOf(kind.gvk)) return undefined;
  if (!kind.protobuf) return customMismatch(body, kind);
  const gv = body.apiVersion === "" ? { group, version } : parseApiVersion(body.apiVersion);
  if (!gv) throw new DecodeError("kind", `unexpected GroupVersion string: ${body.apiVersion}`);
  const given = body.kind === "" ? name : body.kind;
  const refuse = (why: string) => badRequest(`${given} in version ${JSON.stringify(gv.version)} cannot be handled as a ${name}: ${why}`);
  if (given === name && gv.group === group && (gv.version === version || how.alike.includes(gv.version))) return undefined;
  const own = kindSchema({ ...gv, kind: given });
  if (own === undefined)
    throw refuse(`no kind ${JSON.stringify(given)} is registered for version ${JSON.stringify(apiVersionOf(gv))} in scheme "trimast.go:1"`);
  if (given !== name || gv.group !== group) {
    // The body is first decoded as the kind that it names.
    throw refuse(unreadable(body, own, how) ?? `converting (${given}) to (${name}): unknown conversion`);
  }
  throw mismatch(body.apiVersion, kind);
}
/** A custom object has no Go type from which a missing kind could be inferred. */
function customMismatch({ apiVersion, kind: given, value }: Body, kind: KindSchema): StatusError {
  if (given === "") throw new DecodeError("kind", kindMissing(value));
  if (!parseApiVersion(apiVersion)) throw new DecodeError("kind", `unexpected GroupVersion string: ${apiVersion}`);
  return apiVersion === apiVersionOf(kind.gvk) ? wrongKind(kind.gvk, given, value) : mismatch(apiVersion, kind);
}
export const kindMissing = (value: Json | undefined): string => `Object 'Kind' is missing in '${encodeJson(value ?? null)}'`;
export function wrongKind(own: { readonly group: string; readonly kind: string }, kind: string, value: Json | undefined): StatusError {
  const metadata = isObject(value) ? value["metadata"] : undefined;
  const name = isObject(metadata) && typeof metadata["name"] === "string" ? metadata["name"] : "";
  return invalidObject({ group: own.group, kind }, name, [invalid("kind", kind, `must be ${own.kind}`)]);
}
function unreadable(body: Body, kind: KindSchema, how: { readonly fieldValidation: FieldValidation }): string | undefined {
  try {
    body.decode(kind, how);
    return undefined;
  } catch (error) {
    if (error instanceof DecodeError) return error.message;
    throw error;
  }
}
const mismatch = (apiVersion: string, kind: KindSchema) =>
  badRequest(`the API version in the data (${apiVersion}) does not match the expected API version (${apiVersionOf(kind.gvk)})`);
/** The beginning of a body that cannot be read: text of JSON, hex of anything else. */
const HEAD_BYTES = 30;
function head(bytes: Bytes): string {
  if (bytes.length === 0) return "<empty>";
  const begin = bytes.subarray(0, HEAD_BYTES);
  const text = bytes[0] === 0x7b ? utf8Text(begin) : Buffer.from(begin).toString("hex");
  return bytes.length > HEAD_BYTES ? `${text} ...` : text;
}

/** "strict" refuses, "warn" tells, "ignore" has none. */
function refuseOrWarn(x: Exchange, kind: KindSchema, problems: readonly string[], fieldValidation: FieldValidation): void {
  if (problems.length === 0 || fieldValidation === "ignore") return;
  if (fieldValidation === "warn") {
    for (const text of problems) x.warnings.add(text);
    return;
  }
  const { kind: name, version } = kind.gvk;
  throw failure(
    "BadRequest",
    `${name} in version "${version}" cannot be handled as a ${name}: strict decoding error: ${problems.join(", ")}`,
  );
}
