import type { ApiObject, Resource } from "../api/index.ts";
import { type EventRecorder, isNotFound, keyOf, type ResourceClient, type RestClient } from "../client/index.ts";
import { apiVersionOf } from "../meta/index.ts";
import { type Caches, isSameResource } from "./caches.ts";
import { readResult, type Settings } from "./options.ts";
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
}
type Result = ReturnType<typeof readResult>;
type PartialObject = { readonly metadata?: Partial<ApiObject["metadata"]> };

const clientFor = ({ client, settings }: Reconciliation, { metadata }: ApiObject): ResourceClient<ApiObject> =>
  client.resource<ApiObject>(settings.resource, metadata.namespace);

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
  // An owned object is deleted with its owner, so one that somebody else has created must not be taken.
  const existing = caches.listerOf(resource).named(resource.namespaced ? (namespace ?? "") : "", name);
  const isOurs = ({ metadata }: ApiObject): boolean =>
    metadata.ownerReferences?.some(({ uid }) => uid === owner.metadata.uid) === true ||
    (metadata.ownerReferences?.some(({ controller }) => controller) !== true &&
      metadata.managedFields?.some(({ manager }) => manager === settings.name) === true);
  if (existing !== undefined && !isOurs(existing))
    throw new Error(`own: the ${resource.kind} ${keyOf(existing)} exists, and does not belong to this ${owner.kind}`);

  const { apiVersion, kind } = owner;
  const reference = { apiVersion, kind, name: owner.metadata.name, uid: owner.metadata.uid, controller: true, blockOwnerDeletion: true };
  const metadata = { ...object.metadata, ...(resource.namespaced && { namespace }), ownerReferences: [...ownerReferences, reference] };
  const manifest = { apiVersion: apiVersionOf(resource), kind: resource.kind, ...object, metadata };
  const options = { fieldManager: settings.name, force: true, fieldValidation: "Strict" } as const;
  return client.resource<ApiObject>(resource, namespace).patch(name, "apply", manifest, options);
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
  const writeStatus = async (hasSucceeded: boolean): Promise<ApiObject> => {
    const status = draft.finish(hasSucceeded);
    if (status === undefined) return object;
    const changed = { ...object, status };
    return clientFor(run, object).updateStatus(changed, { fieldManager: settings.name });
  };

  let result: ReconcileResult | undefined;
  try {
    result = (await reconcile(object, context)) ?? undefined;
  } catch (error) {
    // The user's error is the one to report, and the retry writes the status again.
    await writeStatus(false).catch(() => {});
    throw error;
  }
  // An arrow function may return the result of its last call, such as the object that it applied.
  const requeueAfter = result?.requeueAfter;
  return [readResult({ requeueAfter }, "reconcile: the result"), await writeStatus(true)];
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
  const others = finalizers.filter((other) => other !== finalizer);
  await writeFinalizers(run, object, others).catch((error: unknown) => (isNotFound(error) ? undefined : Promise.reject(error)));
  return undefined;
}
