import {
  aggregate,
  badRequest,
  conflict,
  copyFields,
  dnsSubdomainErrors,
  type FieldError,
  invalid,
  invalidObject,
  type Json,
  type JsonObject,
  type KubeObject,
  required,
  textOf,
} from "../../../kube/meta/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { boundMetadataErrors } from "../validation/index.ts";
import {
  admitMutating,
  admitValidating,
  bodyObject,
  checkNamespace,
  checkStored,
  type Exchange,
  kindOutput,
  targetOf,
  valueResponse,
  writeOptions,
  writerOf,
} from "../verbs/index.ts";
import { bodyKind } from "./kinds.ts";
import { podsOf, SUCCESS, unnamed, withPodCondition } from "./pods.ts";

/** POST pods/x/binding, or bindings: the pod gets its node. */
export async function bindAction(x: Exchange): Promise<ApiResponse> {
  const output = kindOutput(x);
  const options = writeOptions(x.info.query, "CreateOptions");
  const kind = { group: "", version: "v1", kind: "Binding" };
  const binding = await bodyObject(x, bodyKind(kind), options.fieldValidation);
  checkNamespace(x, binding);
  const isOfPod = x.info.name !== "";
  // As of every new object, the server's own fields are ignored, but for a pod's binding they are preconditions.
  if (!isOfPod) delete binding.metadata.uid;
  const name = x.info.name || (binding.metadata.name ?? "");
  const { dryRun } = options;
  const about = { operation: "CREATE", name, object: binding, old: undefined, dryRun, kind, subresource: "binding" } as const;
  await admitMutating(x, about);
  if ((binding.metadata.name ?? "") !== name) throw badRequest("name in URL does not match name in Binding object");
  const target = (binding["target"] ?? {}) as JsonObject;
  const errors = bindingErrors(target);
  if (errors.length > 0) throw unnamed(aggregate(errors.map(textOf)));
  await admitValidating(x, about);
  if (name === "") throw badRequest("Name parameter required.");
  const pods = podsOf(x, name);
  // Admission has already seen this change as the Binding.
  const merge = (live: KubeObject | undefined) => bound(x, live as KubeObject, binding, String(target["name"]));
  await x.api.registry.write(targetOf(pods), { on: "object", merge, keepsLive: true }, writerOf(pods, options));
  return valueResponse(x, SUCCESS as unknown as Json, output, 201);
}

function bindingErrors(target: JsonObject): readonly FieldError[] {
  const errors: FieldError[] = [];
  const kind = String(target["kind"] ?? "");
  if (kind !== "" && kind !== "Node")
    errors.push({ type: "NotSupported", path: "target.kind", value: JSON.stringify(kind), detail: 'supported values: "Node", "<empty>"' });
  const name = String(target["name"] ?? "");
  if (name === "") return [...errors, required("target.name")];
  return errors.length > 0 ? errors : dnsSubdomainErrors(name, false).map((why) => invalid("target.name", name, why));
}
/** The pod with its node; fields that the binding does not set stay those of the stored pod. */
function bound(x: Exchange, pod: KubeObject, binding: KubeObject, node: string): KubeObject {
  const refuse = (why: string) => conflict({ group: "", resource: "pods/binding" }, pod.metadata.name ?? "", why);
  const spec = pod["spec"] as JsonObject;
  checkStored(targetOf(podsOf(x, pod.metadata.name ?? "")), pod, binding.metadata);
  if (pod.metadata.deletionTimestamp) throw refuse(`pod ${pod.metadata.name} is being deleted, cannot be assigned to a host`);
  if (spec["nodeName"]) throw refuse(`pod ${pod.metadata.name} is already assigned to node "${String(spec["nodeName"])}"`);
  if (Array.isArray(spec["schedulingGates"]) && spec["schedulingGates"].length > 0)
    throw refuse(`pod ${pod.metadata.name} has non-empty .spec.schedulingGates`);
  const { annotations, labels } = binding.metadata;
  const changed = copyFields(pod);
  if (annotations) changed.metadata = { ...changed.metadata, annotations: { ...pod.metadata.annotations, ...annotations } };
  if (labels) changed.metadata = { ...changed.metadata, labels: { ...pod.metadata.labels, ...labels } };
  const placed = copyFields(spec);
  placed["nodeName"] = node;
  changed["spec"] = placed;
  const errors = annotations || labels ? boundMetadataErrors(changed, pod) : [];
  if (errors.length > 0) throw invalidObject({ group: "", kind: "Binding" }, pod.metadata.name ?? "", errors);
  const status = copyFields((pod["status"] ?? {}) as JsonObject);
  // The pod is on a node now, so no other node is reserved for it.
  if (status["nominatedNodeName"] !== undefined) delete status["nominatedNodeName"];
  status["conditions"] = [...withPodCondition(pod, { type: "PodScheduled", status: "True" }, x.nowMs)];
  changed["status"] = status;
  return changed;
}
