import { invalid, isObject, type Json, type JsonObject, type KubeObject, required } from "../../../../kube/meta/index.ts";
import { JsonFaultError, JsonReader } from "../../../../lib/base/index.ts";
import { ANNOTATION_NESTING_MAX } from "../limits.ts";
import { child } from "../shared/read.ts";
import { type Errors, NONE } from "../shared/rules.ts";

/** Annotations of nodes that hold JSON. Kubernetes has fields for their meaning since long, but still checks them. */
const TAINTS = "scheduler.alpha.kubernetes.io/taints";
const AVOID = "scheduler.alpha.kubernetes.io/preferAvoidPods";
const AT = "metadata.annotations";

export function nodeAnnotationErrors(o: KubeObject, taintErrors: (taints: readonly JsonObject[], path: string) => Errors): Errors {
  const { annotations } = o.metadata;
  if (annotations === undefined) return NONE;
  return [...taints(annotations[TAINTS], taintErrors), ...avoided(annotations[AVOID])];
}

function taints(text: string | undefined, taintErrors: (taints: readonly JsonObject[], path: string) => Errors): Errors {
  if (!text) return NONE;
  const read = readJson(text, Array.isArray, "[]v1.Taint");
  return "why" in read ? [invalid(AT, TAINTS, read.why)] : taintErrors(objectsIn(read.value), `${AT}.${TAINTS}`);
}
function avoided(text: string | undefined): Errors {
  if (!text) return NONE;
  const read = readJson(text, isObject, "v1.AvoidPods");
  if ("why" in read) return [invalid(`${AT}.AvoidPods`, AVOID, read.why)];
  return objectsIn((read.value as JsonObject | null)?.["preferAvoidPods"]).flatMap((entry, i) => {
    const at = `${AT}.${AVOID}[${i}].PodSignature`;
    const controller = child(child(entry, "podSignature"), "podController");
    if (controller === undefined) return [required(at)];
    return controller["controller"] === true ? NONE : [invalid(`${at}.PodController.Controller`, false, "must point to a controller")];
  });
}
const objectsIn = (value: Json | undefined): readonly JsonObject[] => (Array.isArray(value) ? value.filter(isObject) : []);

/** `type`: Go's name for what `isRight` accepts, in the error. */
function readJson(text: string, isRight: (value: Json) => boolean, type: string): { readonly value: Json } | { readonly why: string } {
  const shapes = {
    number: Number,
    list: (items: readonly Json[]) => [...items],
    object: (entries: readonly { readonly key: string; readonly value: Json }[]) =>
      Object.fromEntries(entries.map(({ key, value }) => [key, value])),
  };
  try {
    const reader = new JsonReader<Json>(text, shapes, ANNOTATION_NESTING_MAX);
    const value = reader.value();
    reader.end();
    if (value === null || isRight(value)) return { value };
    const word = isObject(value) ? "object" : Array.isArray(value) ? "array" : typeof value === "boolean" ? "bool" : typeof value;
    return { why: `json: cannot unmarshal ${word} into Go value of type ${type}` };
  } catch (error) {
    if (!(error instanceof JsonFaultError)) throw error;
    return { why: error.fault.kind === "character" ? error.message : "unexpected end of JSON input" };
  }
}
