import type { ApiObject, Resource } from "../api/index.ts";
import { type EventRecorder, isConflict, isNotFound, keyOf, type ResourceClient, type RestClient } from "../client/index.ts";
import { apiVersionOf } from "../meta/index.ts";
import { type Caches, isSameResource } from "./caches.ts";
import { FIELD_MANAGER_LENGTH_MAX, STATUS_CONFLICTS_MAX } from "./limits.ts";
import { readResult, type Settings } from "./options.ts";
import type { OwnWrites } from "./own-writes.ts";
import { StatusDraft } from "./status.ts";
import type { Reconcile, ReconcileContext, ReconcileResult } from "./types.ts";

// Runs one reconciliation of one object: its finalizer, the user's function, and the write of its status.

export interface Reconciliation {
  readonly settings: Settings;
  readonly caches: Caches;
  readonly events: EventRecorder;
  readonly signal: AbortSignal;
  /** This client sends nothing once `signal` has aborted. */
  readonly client: RestClient;
  /** This one outlasts the timeout, so that a call that has timed out still gets its status written. */
  readonly finishingClient: RestClient;
  readonly ownWrites: OwnWrites;
}
type Result = ReturnType<typeof readResult>;
type PartialObject = { readonly metadata?: Partial<ApiObject["metadata"]> };

const clientFor = ({ finishingClient, settings }: Reconciliation, { metadata }: ApiObject): ResourceClient<ApiObject> =>
  finishingClient.resource<ApiObject>(settings.resource, metadata.namespace);

/** The version makes the patch fail if the list has changed, so that no other controller's finalizer is lost. */
function writeFinalizers(run: Reconciliation, object: ApiObject, finalizers: readonly string[]): Promise<ApiObject> {
  const { name, resourceVersion } = object.metadata;
  return clientFor(run, object).patch(name, "merge", { metadata: { resourceVersion, finalizers } }, { fieldManager: run.settings.name });
}

async function applyOwned(run: Reconciliation, owner: ApiObject, resource: Resource, object: PartialObject): Promise<ApiObject> {
  const { settings, caches, client } = run;
  if (!settings.owns.some((owned) => isSameResource(owned, resource)))
    throw new TypeError(`own: list ${resource.resource} in owns, or their changes would go unnoticed`);
  const { name = "", namespace = owner.metadata.namespace, ownerReferences = [] } = object.metadata ?? {};
  if (settings.resource.namespaced && namespace !== owner.metadata.namespace)
    throw new TypeError(`own: ${keyOf(owner)} cannot own an object in the namespace ${namespace}`);
  // Each owner is a manager of its own. So an apply adds to another owner's reference, and the server refuses a second controller.
  const fieldManager = `${settings.name}/${owner.metadata.name}`.slice(0, FIELD_MANAGER_LENGTH_MAX);
  // An owned object is deleted with its owner, so an existing object of another origin must not be adopted.
  const existing = caches.listerOf(resource).named(resource.namespaced ? (namespace ?? "") : "", name);
  const isOurs = ({ metadata }: ApiObject): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true ||
    (metadata.ownerReferences?.some(({ controller }) => controller) !== true &&
      metadata.managedFields?.some(({ manager }) => manager === fieldManager) === true);
  if (existing !== undefined && !isOurs(existing))
    throw new Error(`own: the ${resource.kind} ${keyOf(existing)} exists, and does not belong to this ${owner.kind}`);

  const { apiVersion, kind } = owner;
  const reference = { apiVersion, kind, name: owner.metadata.name, uid: owner.metadata.uid, controller: true, blockOwnerDeletion: true };
  const metadata = { ...object.metadata, ...(resource.namespaced && { namespace }), ownerReferences: [...ownerReferences, reference] };
  const manifest = { apiVersion: apiVersionOf(resource), kind: resource.kind, ...object, metadata };
  const options = { fieldManager, force: true, fieldValidation: "Strict" } as const;
  return client.resource<ApiObject>(resource, namespace).patch(name, "apply", manifest, options);
}

/** The status of such a resource is known to have all fields that a draft adds. */
const hasSchema = (resource: Resource): boolean => "schema" in resource;

/** After a conflict the draft is applied to the newer object, because it may record something that the call has done only once. */
async function writeStatus(run: Reconciliation, draft: StatusDraft, object: ApiObject): Promise<ApiObject> {
  const { name: fieldManager, resource } = run.settings;
  const objects = clientFor(run, object);
  const options = { fieldManager, fieldValidation: hasSchema(resource) ? "Strict" : "Warn" } as const;
  for (let current = object, conflicts = 0; ; conflicts++) {
    const changed = { ...current, status: draft.applyTo(current) };
    if (changed.status === undefined) return current;
    try {
      return await run.ownWrites.track(current, objects.updateStatus(changed, options));
    } catch (error) {
      if (!isConflict(error) || conflicts >= STATUS_CONFLICTS_MAX) throw error;
      current = await objects.get(object.metadata.name);
      if (current.metadata.uid !== object.metadata.uid) throw error;
    }
  }
}

/** Calls the user's function, and writes the status that it has set. Returns the object as it is afterwards. */
async function call(run: Reconciliation, reconcile: Reconcile<ApiObject>, object: ApiObject): Promise<[Result, ApiObject]> {
  const { settings, caches, events, signal, client } = run;
  const draft = new StatusDraft(object);
  const context: ReconcileContext<ApiObject> = {
    signal,
    client,
    log: settings.log.with({ object: keyOf(object) }),
    own: (resource, owned) => applyOwned(run, object, resource, owned as PartialObject),
    cache: (resource) => caches.listerOf(resource),
    setStatus: (fields) => draft.set(fields),
    setCondition: (condition) => draft.setCondition(condition, client.clock.wallMs()),
    event: (type, reason, message) => events.event(object, type, reason, message),
  };
  let result: ReconcileResult | undefined;
  try {
    result = (await reconcile(object, context)) ?? undefined;
  } catch (error) {
    // The user's error is the one to report, and the retry writes the status again.
    await writeStatus(run, draft, object).catch(() => {});
    throw error;
  }
  if (hasSchema(settings.resource) && !draft.isEmpty) draft.set({ observedGeneration: object.metadata.generation });
  const written = await writeStatus(run, draft, object);
  // Only this field is read, because an arrow function may return the object that it applied. A computed time may lie in the past.
  const requeueAfter = typeof result?.requeueAfter === "number" ? Math.max(0, result.requeueAfter) : result?.requeueAfter;
  return [readResult({ requeueAfter }, "reconcile: the result"), written];
}

/** Returns the time after which the object is to be reconciled again, if any. */
export async function reconcileObject(run: Reconciliation, cached: ApiObject): Promise<number | undefined> {
  const { reconcile, finalize, finalizer } = run.settings;
  const { finalizers = [], deletionTimestamp } = cached.metadata;
  if (deletionTimestamp === undefined) {
    // The finalizer is stored first, so that nothing is created outside of the cluster for an object that could vanish.
    const needsFinalizer = finalize !== undefined && !finalizers.includes(finalizer);
    const object = needsFinalizer ? await writeFinalizers(run, cached, [...finalizers, finalizer]) : cached;
    return (await call(run, reconcile, object))[0].requeueAfter;
  }
  if (finalize === undefined || !finalizers.includes(finalizer)) return undefined;
  const [{ requeueAfter }, object] = await call(run, finalize, cached);
  if (requeueAfter !== undefined) return requeueAfter;
  const others = (object.metadata.finalizers ?? []).filter((other) => other !== finalizer);
  await writeFinalizers(run, object, others).catch((error: unknown) => (isNotFound(error) ? undefined : Promise.reject(error)));
  return undefined;
}
