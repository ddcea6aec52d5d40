import {
  aggregate,
  encodeJson,
  type GroupVersionKind,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
  parseApiVersion,
  textOf,
} from "../../../../kube/meta/index.ts";
import { annotationErrors, labelErrors } from "../../validation/index.ts";
import { child, text } from "../read.ts";

/** apiextensions.k8s.io/v1 ConversionReview and its predecessor: the question for other versions of objects, and what an answer may say. */
export const REVIEW_VERSIONS = ["v1", "v1beta1"] as const;
export type ReviewVersion = (typeof REVIEW_VERSIONS)[number];

export interface Question {
  readonly version: ReviewVersion;
  readonly uid: string;
  readonly desiredAPIVersion: string;
  readonly objects: readonly KubeObject[];
}

const GROUP = "apiextensions.k8s.io";
export const reviewOf = ({ version, uid, desiredAPIVersion, objects }: Question): JsonObject => ({
  kind: "ConversionReview",
  apiVersion: `${GROUP}/${version}`,
  request: { uid, desiredAPIVersion, objects: objects as readonly Json[] as Json[] },
});

/** What is wrong with an answer, in Kubernetes' words, behind "conversion webhook for KIND ". */
export class AnswerError extends Error {
  override readonly name = "AnswerError";
}
const failed = (why: string): AnswerError => new AnswerError(`failed: ${why}`);

/** The objects of an answer with the metadata that they had: a webhook may change labels and annotations alone. Throws AnswerError. */
export function answeredObjects(question: Question, answer: Json): readonly KubeObject[] {
  const { objects } = question;
  const converted = convertedObjects(question, answer);
  if (converted.length !== objects.length) throw new AnswerError(`returned ${converted.length} objects, expected ${objects.length}`);
  return objects.map((original, i) => {
    // The texts for one object are others than those for many.
    const [what, metadata] =
      objects.length === 1 ? ["object", "metadata"] : [`converted object at index ${i}`, `metadata in object at index ${i}`];
    const object = converted[i] as Json;
    checkKind(question, original, object, objects.length === 1 ? "object at index 0" : what);
    checkIdentity(original, object as JsonObject, `returned invalid ${what}`);
    return withFormerMetadata(original, object as JsonObject, `returned invalid ${metadata}`);
  });
}

function convertedObjects({ version, uid }: Question, answer: Json): readonly Json[] {
  const review = isObject(answer) ? answer : {};
  const response = child(review, "response");
  if (version === "v1") {
    const kind = kindText(review);
    const expected = `${GROUP}/v1, Kind=ConversionReview`;
    if (kind !== expected) throw failed(`expected webhook response of ${expected}, got ${kind}`);
  }
  if (response === undefined) throw failed("no response provided");
  const answered = text(response, "uid");
  // The older version never asked for it.
  if (version === "v1" && answered !== uid) throw failed(`expected response.uid=${JSON.stringify(uid)}, got ${JSON.stringify(answered)}`);
  const result = child(response, "result");
  const status = text(result, "status");
  if (status !== "Success") throw failed(text(result, "message") || `response.result.status was '${status}', not 'Success'`);
  const converted = response["convertedObjects"];
  return Array.isArray(converted) ? converted : [];
}

function gvkOf(object: JsonObject): GroupVersionKind {
  const { group, version } = parseApiVersion(text(object, "apiVersion")) ?? { group: "", version: "" };
  return { group, version, kind: text(object, "kind") };
}
/** "example.com/v1, Kind=Widget", as errors name a kind. */
export function kindText(object: JsonObject): string {
  const { group, version, kind } = gvkOf(object);
  return `${group}/${version}, Kind=${kind}`;
}

function checkKind({ desiredAPIVersion }: Question, original: KubeObject, object: Json, what: string): void {
  if (!isObject(object) || text(object, "kind") === "")
    throw new AnswerError(`returned invalid ${what}: Object 'Kind' is missing in '${encodeJson(object)}'`);
  const { group, version, kind } = gvkOf(object);
  const apiVersion = group === "" ? version : `${group}/${version}`;
  const wrong = (field: string, expected: string, received: string): AnswerError =>
    new AnswerError(`returned invalid ${what}: invalid ${field} (expected ${expected}, received ${received})`);
  if (apiVersion !== desiredAPIVersion) throw wrong("groupVersion", desiredAPIVersion, apiVersion);
  if (kind !== original.kind) throw wrong("kind", original.kind, kind);
}

/** Names of the fields in the texts. */
const IDENTITY = { name: "name", namespace: "namespace", uid: "UID" } as const;
function checkIdentity(original: KubeObject, object: JsonObject, wrong: string): void {
  const metadata = child(object, "metadata");
  for (const field of ["name", "namespace", "uid"] as const) {
    const [before, after] = [original.metadata[field] ?? "", text(metadata, field)];
    if (before !== after) throw new AnswerError(`${wrong}: must have the same ${IDENTITY[field]}: ${before} != ${after}`);
  }
}

function withFormerMetadata(original: KubeObject, object: JsonObject, wrong: string): KubeObject {
  const given = object["metadata"];
  if (given === undefined) throw new AnswerError(`${wrong}: missing metadata in converted object`);
  if (!isObject(given)) throw new AnswerError(`${wrong}: invalid metadata of type ${goType(given)} in converted object`);
  const { labels: _, annotations: __, ...metadata } = original.metadata;
  const own = { labels: textsOf(given, "labels", wrong), annotations: textsOf(given, "annotations", wrong) };
  const errors = [...labelErrors(own.labels, "metadata.labels"), ...annotationErrors(own.annotations, "metadata.annotation")];
  if (errors.length > 0) throw new AnswerError(`${wrong}: ${aggregate(errors.map(textOf))}`);
  const { labels, annotations } = own;
  return {
    ...object,
    metadata: { ...metadata, ...(labels === undefined ? {} : { labels }), ...(annotations === undefined ? {} : { annotations }) },
  } as KubeObject;
}
function textsOf(metadata: JsonObject, field: "labels" | "annotations", wrong: string): { [key: string]: string } | undefined {
  const value = metadata[field];
  if (value === undefined || value === null) return undefined;
  if (!isObject(value)) throw new AnswerError(`${wrong}: invalid metadata.${field} of type ${goType(value)} in converted object`);
  for (const [key, entry] of Object.entries(value))
    if (typeof entry !== "string")
      throw new AnswerError(`${wrong}: metadata.${field}[${key}] must be a string, but is ${goType(entry)} in converted object`);
  return value as { [key: string]: string };
}

/** As Go names the type of a parsed value. */
function goType(value: Json | undefined): string {
  if (value === null || value === undefined) return "<nil>";
  if (Array.isArray(value)) return "[]interface {}";
  if (typeof value === "object") return "map[string]interface {}";
  if (typeof value === "boolean") return "bool";
  return typeof value === "string" ? "string" : Number.isInteger(value) ? "int64" : "float64";
}
