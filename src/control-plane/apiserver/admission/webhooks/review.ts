import { apiVersionOf, isObject, type Json, type JsonObject, type KubeObject, parseApiVersion } from "../../../../kube/meta/index.ts";
import { decodeStoredJson } from "../../../../kube/schema/index.ts";
import { requestVariable, textAt } from "../../policies/index.ts";
import type { AdmissionRequest } from "../types.ts";
import type { Which } from "./configurations.ts";
import type { Fitting } from "./selection.ts";

const GROUP = "admission.k8s.io";
const KIND = "AdmissionReview";

/** A request's objects in the version that a webhook wants. */
export interface Objects {
  readonly object: KubeObject | undefined;
  readonly old: KubeObject | undefined;
}
/** The question to a webhook. */
export function reviewOf(uid: string, { hook, seen }: Fitting, request: AdmissionRequest, { object, old }: Objects): JsonObject {
  const about = { ...requestVariable(request, seen), uid, object: (object ?? null) as Json, oldObject: (old ?? null) as Json };
  return { kind: KIND, apiVersion: apiVersionOf({ group: GROUP, version: hook.review ?? "v1" }), request: about };
}

export interface Answer {
  readonly isAllowed: boolean;
  /** Why it is not. */
  readonly status: JsonObject | undefined;
  readonly patch: readonly JsonObject[];
  readonly warnings: readonly string[];
  readonly annotations: readonly (readonly [key: string, value: string])[];
}
type Read = { readonly kind: "answer"; readonly answer: Answer } | { readonly kind: "error"; readonly why: string };

const error = (why: string): Read => ({ kind: "error", why });
const unreadable = (why: string): Read => error(`failed to call webhook: ${why}`);
const invalidAnswer = (why: string): Read => error(`received invalid webhook response: ${why}`);
const badPatch = (why: string): Read => error(`received undecodable patch in webhook response: ${why}`);

const isText = (value: Json): boolean => typeof value === "string";
/** The types of the fields that are read, with Go's names for them. */
const FIELDS: readonly (readonly [field: string, type: string, fits: (value: Json) => boolean])[] = [
  ["uid", "types.UID", isText],
  ["allowed", "bool", (value) => typeof value === "boolean"],
  ["status", "v1.Status", isObject],
  ["patch", "[]uint8", isText],
  ["patchType", "v1.PatchType", isText],
  ["auditAnnotations", "map[string]string", (value) => isObject(value) && Object.values(value).every((v) => isText(v as Json))],
  ["warnings", "[]string", (value) => Array.isArray(value) && value.every(isText)],
];
const wordOf = (value: Json): string => (Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value);

/** Checks what a webhook answered to the question `uid`. */
export function answerOf(body: Json, uid: string, which: Which, version: "v1" | "v1beta1"): Read {
  const unlike = otherKind(body, version);
  if (unlike !== undefined) return unreadable(unlike);
  const response = (body as JsonObject)["response"] ?? undefined;
  if (response === undefined) return invalidAnswer("webhook response was absent");
  const mistyped = wrongType(response);
  if (mistyped !== undefined) return unreadable(mistyped);
  const said = response as JsonObject;
  // Kubernetes checks no more of a v1beta1 answer, so that old webhooks keep working.
  const invalid = version === "v1" ? (lieIn(body as JsonObject, said, uid) ?? patchProblem(said, which)) : undefined;
  if (invalid !== undefined) return invalidAnswer(invalid);
  const isAllowed = said["allowed"] === true;
  const patch = which === "mutating" && isAllowed ? operationsOf(textAt(said, "patch")) : [];
  if (typeof patch === "string") return badPatch(patch);
  const type = textAt(said, "patchType");
  if (patch.length > 0 && version === "v1" && type !== "JSONPatch") return error(`unsupported patch type ${JSON.stringify(type)}`);
  return { kind: "answer", answer: { ...toldBy(said), isAllowed, patch } };
}

/** Why the answer cannot be read as a review of this version. One that names no kind can. */
function otherKind(body: Json, version: string): string | undefined {
  if (!isObject(body)) return `couldn't get version/kind; json parse error: json: cannot unmarshal ${wordOf(body)} into an object`;
  const [apiVersion, kind] = [textAt(body, "apiVersion"), textAt(body, "kind")];
  if (kind === "" || (kind === KIND && (apiVersion === "" || apiVersion === `${GROUP}/${version}`))) return undefined;
  if (kind === "Status") return textAt(body, "message") || "converting (v1.Status) to an AdmissionReview: unknown conversion";
  const other = apiVersion.slice(GROUP.length + 1);
  if (kind === KIND && apiVersion.startsWith(`${GROUP}/v1`))
    return `converting (${other}.${KIND}) to (${version}.${KIND}): unknown conversion`;
  return `no kind ${JSON.stringify(kind)} is registered for version ${JSON.stringify(apiVersion)}`;
}
function wrongType(response: Json): string | undefined {
  if (!isObject(response)) return `json: cannot unmarshal ${wordOf(response)} into Go struct field AdmissionReview.response`;
  const wrong = FIELDS.find(([field, , fits]) => (response[field] ?? null) !== null && !fits(response[field] as Json));
  if (wrong !== undefined) {
    const [field, type] = wrong;
    const word = wordOf(response[field] as Json);
    return `json: cannot unmarshal ${word} into Go struct field AdmissionResponse.response.${field} of type ${type}`;
  }
  const patch = textAt(response, "patch");
  const readable = /^[A-Za-z0-9+/\r\n]*/.exec(patch)?.[0].length ?? 0;
  return /^=*$/.test(patch.slice(readable, readable + 3)) ? undefined : `illegal base64 data at input byte ${readable}`;
}

function toldBy(response: JsonObject): Pick<Answer, "status" | "warnings" | "annotations"> {
  const { status, warnings, auditAnnotations } = response;
  return {
    status: isObject(status) ? status : undefined,
    warnings: Array.isArray(warnings) ? warnings.map(String) : [],
    annotations: isObject(auditAnnotations) ? Object.entries(auditAnnotations).map(([key, value]) => [key, String(value)] as const) : [],
  };
}

/** An answer to another question, or one that is no review. */
function lieIn(body: JsonObject, response: JsonObject, uid: string): string | undefined {
  const given = textAt(response, "uid");
  if (given !== uid) return `expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(given)}`;
  const { group, version } = parseApiVersion(textAt(body, "apiVersion")) ?? { group: "", version: "" };
  const got = `${group}/${version}, Kind=${textAt(body, "kind")}`;
  const expected = `${GROUP}/v1, Kind=${KIND}`;
  return got === expected ? undefined : `expected webhook response of ${expected}, got ${got}`;
}
function patchProblem(response: JsonObject, which: Which): string | undefined {
  const hasPatch = textAt(response, "patch") !== "";
  const type = response["patchType"] ?? undefined;
  if (which === "validating") {
    if (hasPatch) return "validating webhook may not return response.patch";
    return type === undefined ? undefined : "validating webhook may not return response.patchType";
  }
  if (hasPatch && type === undefined) return "webhook returned response.patch but not response.patchType";
  if (!hasPatch && type !== undefined) return "webhook returned response.patchType but not response.patch";
  return type === "" ? 'webhook returned invalid response.patchType of ""' : undefined;
}

/** A text: why the patch cannot be read. */
function operationsOf(base64: string): readonly JsonObject[] | string {
  if (base64 === "") return [];
  let patch: Json;
  try {
    patch = decodeStoredJson(Buffer.from(base64, "base64").toString("utf8")) as Json;
  } catch (problem) {
    return (problem as Error).message;
  }
  if (patch === null) return [];
  if (!Array.isArray(patch)) return `json: cannot unmarshal ${wordOf(patch)} into Go value of type jsonpatch.Patch`;
  const other = patch.find((operation) => !isObject(operation));
  if (other !== undefined) return `json: cannot unmarshal ${wordOf(other)} into Go value of type jsonpatch.Operation`;
  return patch as JsonObject[];
}
