import { COMPETING_WRITER } from "../../../faults/table/index.js";
import { type KubeObject, parseApiVersion } from "../../../kube/meta/index.js";
import { type Bytes, NO_BYTES, utf8 } from "../../../lib/base/index.js";
import { EtcdError, putRequest } from "../../../store/etcd/api/index.js";
import { decodeAndConvert, keyOf, prefixOf, storedObjects } from "../registry/index.js";
import { type Api, type Exchange, targetOf } from "../verbs/index.js";

// Fault injection that simulates a concurrent writer, which changes an object just before the client under test does.
// This provokes conflicts, and reveals clients that overwrite the changes of others. `COMPETING_WRITER` holds the annotation key
// and the field manager of the simulated writer. An `Exchange` is an authorized request.

/** Gives the request's object a new resourceVersion without changing its content. */
export const touchObject = (exchange: Exchange): Promise<void> => bumpResourceVersion(exchange.api, keyOf(targetOf(exchange)));

/**
 * Like `touchObject`, but also adds an annotation. It bypasses admission, because the client whose request is waiting may itself
 * be the admission webhook. If a real writer gets there first, there is no retry, because that write has the same effect.
 */
export async function injectConcurrentWrite(exchange: Exchange): Promise<void> {
  // `row` describes the requested resource.
  const [{ row }, { registry, cacher }] = [exchange.found, exchange.api];
  const { found: stored } = await registry.store.get(keyOf(targetOf(exchange)));
  if (stored === undefined) return;
  const object = await decodeAndConvert(row, stored);
  const { annotations, uid = "", managedFields = [] } = object.metadata;
  // If the object already has the annotation from an earlier injection, only its resourceVersion changes.
  if (annotations?.[COMPETING_WRITER.annotation] === uid) return touchObject(exchange);
  const fieldsV1 = { "f:metadata": { "f:annotations": { [`f:${COMPETING_WRITER.annotation}`]: {} } } };
  const managedFieldsEntry = {
    manager: COMPETING_WRITER.manager,
    operation: "Update",
    apiVersion: object.apiVersion,
    fieldsType: "FieldsV1",
    fieldsV1,
  } as const;
  const metadata = {
    ...object.metadata,
    annotations: { ...annotations, [COMPETING_WRITER.annotation]: uid },
    managedFields: [...managedFields, managedFieldsEntry],
  };
  const { value } = await storedObjects(row).encode({ ...object, metadata }, exchange.work);
  const result = await registry.store.update(stored.key, stored.revision, value, { ttlSeconds: row.stored?.ttlSeconds });
  if (result.kind === "ok") await cacher.waitFor(result.revision);
}

/**
 * Whether an update is based on a version that includes the injected write, judging by its managedFields. Returns
 * undefined if the object has no managedFields. The request body has not been validated yet.
 */
export function includesConcurrentWrite({ metadata }: KubeObject): boolean | undefined {
  const entries = metadata?.managedFields;
  return Array.isArray(entries) && entries.length > 0 ? entries.some((entry) => entry?.manager === COMPETING_WRITER.manager) : undefined;
}

/** Gives the owner of the stored object `value` a new resourceVersion, which makes its controller reconcile again. */
export async function touchOwner(exchange: Exchange, value: Bytes): Promise<void> {
  const { ownerReferences = [], namespace = "" } = storedObjects(exchange.found.row).decode(value).metadata;
  const owner = ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
  const row = owner && exchange.api.table.byKind(parseApiVersion(owner.apiVersion)?.group ?? "", owner.kind);
  // `row.stored` is set if the owner's resource is persisted in the store.
  if (owner !== undefined && row?.stored !== undefined)
    await bumpResourceVersion(exchange.api, `${prefixOf({ row, namespace })}${owner.name}`);
}

/** Stores the same content under a new resourceVersion, as a storage migration does. Resolves once the watch cache has the event. */
async function bumpResourceVersion({ registry, cacher }: Api, key: string): Promise<void> {
  try {
    const { header } = await registry.store.etcd.put(
      {},
      putRequest({ key: utf8(key), value: NO_BYTES, ignoreValue: true, ignoreLease: true }),
    );
    await cacher.waitFor(header.revision);
  } catch (error) {
    if (!(error instanceof EtcdError && error.code === "keyNotFound")) throw error;
  }
}
