import {
  encodeJson,
  equalJson,
  type FieldError,
  forbiddenField,
  invalidObject,
  isObject,
  type Json,
  type JsonObject,
  type KubeObject,
} from "../../../kube/meta/index.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../admission/index.ts";
import { type Attributes, type Authorizer, accountOf, decide, refusal } from "../chain/index.ts";
import type { User } from "../resources/index.ts";

const GROUP = "resource.k8s.io";
const RESOURCE = "resourceclaims";
const NODE_NAME = "authentication.kubernetes.io/node-name";

/**
 * The status of a claim for devices names the pods that have them, and what drivers report. Two more permissions guard it, as in Kubernetes 1.36: `resourceclaims/binding`
 * for allocation and reservations, and `resourceclaims/driver`, by driver, for the state of devices.
 */
export const claimRights = (authorizers: readonly Authorizer[]): AdmissionPlugin => ({
  name: "ResourceClaimRights",
  concerns: ({ row, subresource, operation }) =>
    row.group === GROUP && row.resource === RESOURCE && subresource === "status" && operation === "UPDATE",
  validate: async (request) => {
    const { object, old } = request;
    if (object === undefined || old === undefined) return;
    const errors = [
      ...(await bindingErrors(request, object, old, authorizers)),
      ...(await driverErrors(request, object, old, authorizers)),
    ];
    if (errors.length > 0) throw invalidObject({ group: GROUP, kind: "ResourceClaim" }, request.name, errors);
  },
});

const statusOf = (claim: KubeObject): JsonObject => (isObject(claim["status"] as Json) ? (claim["status"] as JsonObject) : {});
const isSame = (a: Json | undefined, b: Json | undefined): boolean => equalJson(a ?? null, b ?? null);
const question = (request: AdmissionRequest, more: Pick<Attributes, "verb" | "subresource" | "namespace" | "name">): Attributes => ({
  ...{ user: request.user, isResource: true, path: "", group: GROUP, version: request.version ?? "v1", resource: RESOURCE },
  ...more,
  work: request.work,
});
/** Why not; undefined: it is allowed. */
async function refusalOf(authorizers: readonly Authorizer[], attributes: Attributes): Promise<string | undefined> {
  const decision = await decide(authorizers, attributes);
  return decision.kind === "allow" ? undefined : refusal(attributes, decision.reason).message;
}

async function bindingErrors(
  request: AdmissionRequest,
  object: KubeObject,
  old: KubeObject,
  authorizers: readonly Authorizer[],
): Promise<readonly FieldError[]> {
  const [now, before] = [statusOf(object), statusOf(old)];
  if (isSame(now["allocation"], before["allocation"]) && isSame(now["reservedFor"] ?? [], before["reservedFor"] ?? [])) return [];
  const verb = request.verb ?? "update";
  const why = await refusalOf(authorizers, question(request, { verb, subresource: "binding", namespace: "", name: "" }));
  const needed = `changing status.allocation or status.reservedFor requires resource="resourceclaims/binding", verb="${verb}" permission`;
  return why === undefined ? [] : [forbiddenField("status.allocation", `${needed}: ${why}`)];
}

async function driverErrors(
  request: AdmissionRequest,
  object: KubeObject,
  old: KubeObject,
  authorizers: readonly Authorizer[],
): Promise<readonly FieldError[]> {
  const allocation = statusOf(object)["allocation"];
  // The state of devices goes with their allocation.
  if (!isObject(allocation)) return [];
  const ways = [...(isOnNode(request.user, nodeOf(allocation)) ? ["associated-node"] : []), "arbitrary-node"];
  const verbs = ways.map((way) => `${way}:${request.verb ?? "update"}`);
  const errors: FieldError[] = [];
  for (const name of changedDrivers(statusOf(object), statusOf(old))) {
    const asked = verbs.map((verb) => question(request, { verb, subresource: "driver", namespace: request.namespace, name }));
    const refusals: string[] = [];
    for (const attributes of asked) {
      const why = await refusalOf(authorizers, attributes);
      if (why === undefined) break;
      refusals.push(why);
    }
    if (refusals.length < asked.length) continue;
    const needed = `changing status.devices requires resource="resourceclaims/driver", verb="[${verbs.join(" ")}]" permission`;
    errors.push(forbiddenField("status.devices", `${needed}: ${refusals[0]}`));
  }
  return errors;
}

/** Drivers whose devices were added, removed or changed, in order. */
function changedDrivers(now: JsonObject, before: JsonObject): readonly string[] {
  const byId = (status: JsonObject): ReadonlyMap<string, JsonObject> => {
    const devices = (Array.isArray(status["devices"]) ? status["devices"] : []).filter(isObject);
    return new Map(devices.map((d) => [encodeJson(["driver", "pool", "device", "shareID"].map((f) => d[f] ?? null)), d]));
  };
  const [after, former] = [byId(now), byId(before)];
  const changed = [...new Map([...former, ...after])].filter(([id]) => !isSame(after.get(id), former.get(id)));
  return [...new Set(changed.map(([, device]) => String(device["driver"])))].sort();
}

/** The one node of an allocation; undefined: it is for several, or for all. */
function nodeOf(allocation: JsonObject): string | undefined {
  const selector = allocation["nodeSelector"];
  const terms = isObject(selector) && Array.isArray(selector["nodeSelectorTerms"]) ? selector["nodeSelectorTerms"].filter(isObject) : [];
  const { matchExpressions, matchFields } = terms[0] ?? {};
  if (terms.length !== 1 || (Array.isArray(matchExpressions) && matchExpressions.length > 0) || !Array.isArray(matchFields))
    return undefined;
  const [field, ...others] = matchFields.filter(isObject);
  const values = Array.isArray(field?.["values"]) ? field["values"] : [];
  const isName = others.length === 0 && field?.["key"] === "metadata.name" && field["operator"] === "In" && values.length === 1;
  return isName ? String(values[0]) : undefined;
}
/** A driver's service account, from a pod on this node. */
function isOnNode(user: User, node: string | undefined): boolean {
  const [own, ...others] = user.extra.get(NODE_NAME) ?? [];
  return node !== undefined && accountOf(user.name) !== undefined && others.length === 0 && own === node;
}
