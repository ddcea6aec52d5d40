import { duplicate, encodeJson, type FieldError, type JsonObject, type KubeObject } from "../../../../kube/meta/index.ts";
import { dnsLabel } from "../formats/names.ts";
import { metaUpdateErrors } from "../meta.ts";
import { containerResources } from "../pods/resources.ts";
import { tolerationErrors } from "../pods/scheduling.ts";
import { labelErrors } from "../shared/labels.ts";
import { metaOf } from "../shared/meta-of.ts";
import { child, field, objects, optionalWhole, text } from "../shared/read.ts";
import { isRepeat } from "../shared/repeats.ts";
import { type Errors, immutable, NONE, requiredText } from "../shared/rules.ts";
import type { KindRules } from "../types.ts";

/** What makes two tolerations the same. */
const KEY = ["key", "operator", "value", "effect"];

/** Overhead is validated, and reported, like a container's limits. */
function overheadErrors(o: KubeObject): Errors {
  const overhead = child(o, "overhead");
  if (overhead === undefined) return NONE;
  return containerResources({ limits: field(overhead, "podFixed") ?? {} }, "overhead", { claims: [], options: {} });
}
/** As Kubernetes prints its Go type: all fields, in their order. */
const repeatedError = (t: JsonObject, path: string): FieldError => {
  const [Key, Operator, Value, Effect] = KEY.map((f) => text(t, f));
  const seconds = optionalWhole(t, "tolerationSeconds");
  const TolerationSeconds = seconds === undefined ? null : Number(seconds);
  return { ...duplicate(path, null), value: encodeJson({ Key, Operator, Value, Effect, TolerationSeconds }) };
};
function repeated(tolerations: readonly JsonObject[], path: string): Errors {
  const keys = tolerations.map((t) => JSON.stringify(KEY.map((f) => text(t, f))));
  return tolerations.flatMap((t, i) => (isRepeat(keys, i) ? [repeatedError(t, `${path}[${i}]`)] : NONE));
}
function schedulingErrors(o: KubeObject): Errors {
  const scheduling = child(o, "scheduling");
  const tolerations = objects(scheduling, "tolerations");
  const path = "scheduling.tolerations";
  return [
    ...labelErrors(child(scheduling, "nodeSelector"), "scheduling.nodeSelector"),
    ...tolerationErrors(tolerations, path),
    ...repeated(tolerations, path),
  ];
}
/** Its finalizers need no domain: it came when that was no rule any more. */
const classErrors = (o: KubeObject): Errors => [
  ...metaOf(o, { namespaced: false, standardFinalizers: false }),
  ...requiredText("handler", text(o, "handler"), dnsLabel),
  ...overheadErrors(o),
  ...schedulingErrors(o),
];
export const RUNTIME_CLASS: KindRules = {
  ownMetadata: "all",
  create: classErrors,
  update: (o, old) => [
    ...classErrors(o),
    ...metaUpdateErrors(o.metadata, old.metadata),
    ...immutable("handler", text(o, "handler"), text(old, "handler")),
  ],
};
