import {
  badRequest,
  failure,
  forbidden,
  fromLabelSelector,
  invalid,
  invalidObject,
  type Json,
  type JsonObject,
  type KubeObject,
  matchesLabels,
  StatusError,
  secondsText,
} from "../../../kube/meta/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { checkPreconditions, deleteObject, type Writer } from "../registry/index.ts";
import type { DeleteOptions, ObjectReader } from "../resources/index.ts";
import {
  admitMutating,
  admitValidating,
  bodyObject,
  type Exchange,
  kindOutput,
  targetOf,
  valueResponse,
  writeOptions,
  writerOf,
} from "../verbs/index.ts";
import { bodyKind } from "./kinds.ts";
import { BUDGET_SECONDS, DISRUPTED_PODS_MAX, EVICTION_ATTEMPTS_MAX } from "./limits.ts";
import { admitted, podsOf, SUCCESS, unnamed, withPodCondition } from "./pods.ts";

interface Eviction {
  /** The request, as one for the pod. */
  readonly x: Exchange;
  readonly reader: ObjectReader;
  readonly options: DeleteOptions;
  readonly dryRun: boolean;
}
const KIND = { group: "policy", version: "v1", kind: "Eviction" } as const;
const UNSAFE = "ignoreStoreReadErrorWithClusterBreakingPotential";

/** POST pods/x/eviction: a deletion that disruption budgets may refuse. */
export async function evictAction(x: Exchange, reader: ObjectReader): Promise<ApiResponse> {
  const output = kindOutput(x);
  const query = writeOptions(x.info.query, "CreateOptions");
  const eviction = await bodyObject(x, bodyKind(KIND), query.fieldValidation, ["v1beta1"]);
  const { name } = x.info;
  const options = (eviction["deleteOptions"] ?? {}) as DeleteOptions;
  const dryRun = query.dryRun || (options.dryRun ?? []).length > 0;
  const about = { operation: "CREATE", name, object: eviction, old: undefined, dryRun, kind: KIND, subresource: "eviction" } as const;
  await admitMutating(x, about);
  if (eviction.metadata.name !== name) throw badRequest("name in URL does not match name in Eviction object");
  if ((options as JsonObject)[UNSAFE] === true) {
    const why = "can not be set for pod eviction, try after removing the option";
    throw invalidObject(KIND, name, [invalid(`deleteOptions.${UNSAFE}`, true, why)]);
  }
  await admitValidating(x, about);
  await evict({ x: { ...podsOf(x, name), part: undefined }, reader, options, dryRun });
  return valueResponse(x, SUCCESS as unknown as Json, output, 201);
}

const isConflict = (error: unknown): boolean => error instanceof StatusError && error.status.reason === "Conflict";
const revisionAsked = ({ options }: Eviction): string | undefined => options.preconditions?.resourceVersion;

async function evict(eviction: Eviction): Promise<void> {
  const { x } = eviction;
  for (let tries = 1; ; tries++) {
    const pod = await x.api.registry.get(targetOf(x));
    if (isProtected(pod)) return evictWithin(eviction, pod);
    try {
      // A pending pod may become ready meanwhile, and then its budget counts.
      return await remove(eviction, revisionAsked(eviction) ?? (phaseOf(pod) === "Pending" ? pod.metadata.resourceVersion : undefined));
    } catch (error) {
      if (!isConflict(error) || revisionAsked(eviction) !== undefined || tries === EVICTION_ATTEMPTS_MAX) throw error;
    }
  }
}
const phaseOf = (pod: KubeObject): unknown => (pod["status"] as JsonObject | undefined)?.["phase"];
/** A pod that has not started or has finished is not protected by a disruption budget. */
const isProtected = (pod: KubeObject): boolean =>
  !["Succeeded", "Failed", "Pending"].includes(String(phaseOf(pod))) && !pod.metadata.deletionTimestamp;

async function evictWithin(eviction: Eviction, pod: KubeObject): Promise<void> {
  const budget = await takeFromBudget(eviction, pod);
  if (!budget?.isExempt) return remove(eviction, revisionAsked(eviction));
  try {
    await remove(eviction, pod.metadata.resourceVersion);
  } catch (error) {
    // The pod changed: it may be healthy by now, so the client has to ask again.
    if (isConflict(error) && revisionAsked(eviction) === undefined) throw stillProcessed(budget.name);
    throw error;
  }
}

/** Only the deletion determines an eviction's outcome. As in Kubernetes, a client may be asked to retry after the preparatory writes. */
const preparing = (x: Exchange, dryRun: boolean): Writer => ({ ...writerOf(x, { dryRun, fieldManager: "" }), tally: undefined });

/** Marks the pod, and deletes it. */
async function remove({ x, options, dryRun }: Eviction, resourceVersion: string | undefined): Promise<void> {
  const { uid } = options.preconditions ?? {};
  const preconditions = (revision: string | undefined): DeleteOptions => ({
    ...options,
    preconditions: { ...(uid === undefined ? {} : { uid }), ...(revision === undefined ? {} : { resourceVersion: revision }) },
  });
  const marked = dryRun ? resourceVersion : await markDisrupted(x, preconditions(resourceVersion));
  const last = preconditions(resourceVersion === undefined ? undefined : marked);
  await deleteObject(x.api.registry, targetOf(x), last, writerOf(x, { fieldManager: "", dryRun }), admitted);
}
async function markDisrupted(x: Exchange, options: DeleteOptions): Promise<string | undefined> {
  const part = { kind: "part", name: "status", verbs: ["update"], strategy: {} } as const;
  const target = targetOf({ ...x, part });
  const condition = { type: "DisruptionTarget", status: "True", reason: "EvictionByEvictionAPI", message: "Eviction API: evicting" };
  const merge = (live: KubeObject | undefined): KubeObject => {
    const pod = live as KubeObject;
    checkPreconditions(target, pod, options);
    const status = (pod["status"] ?? {}) as JsonObject;
    return { ...pod, status: { ...status, conditions: [...withPodCondition(pod, condition, x.nowMs)] } };
  };
  const saved = await x.api.registry.write(target, { on: "object", merge }, preparing(x, false));
  return saved.object.metadata.resourceVersion;
}

// ---------------------------------------------------------------- budgets

/** The pod's budget, counted down unless the pod is exempt; undefined where it has none. */
async function takeFromBudget(
  { x, reader, dryRun }: Eviction,
  pod: KubeObject,
): Promise<{ readonly name: string; readonly isExempt: boolean } | undefined> {
  const all = await reader.list("policy", "poddisruptionbudgets", x.info.namespace);
  const [first, ...others] = all.filter((b) => {
    const selector = fromLabelSelector((b["spec"] as JsonObject | undefined)?.["selector"] as JsonObject | undefined);
    return selector !== undefined && matchesLabels(selector, pod.metadata.labels);
  });
  if (others.length > 0) throw unnamed("This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.");
  const row = x.api.table.row("policy", "poddisruptionbudgets");
  const version = row?.versions[0];
  if (first === undefined || row === undefined || version === undefined) return undefined;
  const name = first.metadata.name ?? "";
  const part = { kind: "part", name: "status", verbs: ["update"], strategy: {} } as const;
  const budget: Exchange = { ...x, found: { row, version }, info: { ...x.info, name }, part };
  let isExempt = false;
  const merge = (live: KubeObject | undefined): KubeObject => {
    const object = live as KubeObject;
    isExempt = isUnprotected(object, pod);
    return isExempt ? object : decremented(object, pod, x.nowMs);
  };
  await x.api.registry.write(targetOf(budget), { on: "object", merge }, preparing(budget, dryRun));
  return { name, isExempt };
}
const statusOf = (budget: KubeObject): JsonObject => (budget["status"] ?? {}) as JsonObject;
const numberIn = (status: JsonObject, name: string): number => Number(status[name] ?? 0);

/** A pod that is not ready may be evicted while enough others are healthy, or always if the budget says so. */
function isUnprotected(budget: KubeObject, pod: KubeObject): boolean {
  const conditions = (((pod["status"] ?? {}) as JsonObject)["conditions"] ?? []) as JsonObject[];
  if (conditions.some((c) => c["type"] === "Ready" && c["status"] === "True")) return false;
  if ((budget["spec"] as JsonObject | undefined)?.["unhealthyPodEvictionPolicy"] === "AlwaysAllow") return true;
  const desired = numberIn(statusOf(budget), "desiredHealthy");
  return desired > 0 && numberIn(statusOf(budget), "currentHealthy") >= desired;
}
function decremented(budget: KubeObject, pod: KubeObject, nowMs: number): KubeObject {
  const status = statusOf(budget);
  const name = budget.metadata.name ?? "";
  if (numberIn(status, "observedGeneration") < (budget.metadata.generation ?? 0)) throw stillProcessed(name);
  const allowed = numberIn(status, "disruptionsAllowed");
  const disrupted = (status["disruptedPods"] ?? {}) as JsonObject;
  const refuse = (why: string, cause = why) =>
    forbidden({ group: "policy", resource: "poddisruptionbudget" }, name, why, [
      { reason: "DisruptionBudget", message: `The disruption budget ${name} does not allow evicting pods currently: ${cause}` },
    ]);
  if (allowed < 0) throw refuse("pdb disruptions allowed is negative");
  if (Object.keys(disrupted).length > DISRUPTED_PODS_MAX)
    throw refuse(
      "DisruptedPods map too big - too many evictions not confirmed by PDB controller",
      "too many pending evictions not confirmed by PDB controller",
    );
  if (allowed === 0) throw blocked(whyBlocked(name, status), 0);
  const now = secondsText(nowMs);
  const next: JsonObject = { ...status, disruptionsAllowed: allowed - 1, disruptedPods: { ...disrupted, [pod.metadata.name ?? ""]: now } };
  if (allowed === 1) next["conditions"] = [...exhausted(status, now)];
  return { ...budget, status: next };
}

const ALLOWED = "DisruptionAllowed";
const conditionsOf = (status: JsonObject): readonly JsonObject[] => (status["conditions"] ?? []) as readonly JsonObject[];
/** Says that no disruption is left, as the controller of budgets would a moment later. */
function exhausted(status: JsonObject, now: string): readonly JsonObject[] {
  const conditions = conditionsOf(status);
  const existing = conditions.find(({ type }) => type === ALLOWED);
  const since = existing?.["status"] === "False" ? (existing["lastTransitionTime"] ?? now) : now;
  const observedGeneration = numberIn(status, "observedGeneration");
  const next: JsonObject = {
    type: ALLOWED,
    status: "False",
    ...(observedGeneration === 0 ? {} : { observedGeneration }),
    lastTransitionTime: since,
    reason: "InsufficientPods",
    message: "",
  };
  return existing === undefined ? [...conditions, next] : conditions.map((one) => (one === existing ? next : one));
}
function whyBlocked(name: string, status: JsonObject): string {
  const condition = conditionsOf(status).find((one) => one["type"] === ALLOWED && one["status"] === "False");
  const { reason, message } = condition ?? {};
  const closed = `The disruption budget ${name} does not allow evicting pods currently`;
  const hasMessage = typeof message === "string" && message !== "";
  if (hasMessage && reason === "SyncFailed") return `${closed} because it failed sync: ${message}`;
  const [desired, current] = [numberIn(status, "desiredHealthy"), numberIn(status, "currentHealthy")];
  if (current <= desired) return `The disruption budget ${name} needs ${desired} healthy pods and has ${current} currently`;
  return hasMessage ? `${closed} (${String(reason)}): ${message}` : closed;
}
const stillProcessed = (name: string): StatusError =>
  blocked(`The disruption budget ${name} is still being processed by the server.`, BUDGET_SECONDS);
function blocked(message: string, retryAfterSeconds: number): StatusError {
  return failure("TooManyRequests", "Cannot evict pod as it would violate the pod's disruption budget.", {
    details: { causes: [{ reason: "DisruptionBudget", message }], ...(retryAfterSeconds === 0 ? {} : { retryAfterSeconds }) },
  });
}
