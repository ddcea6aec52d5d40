import { COMPETING_WRITER } from "../../../faults/table/index.ts";
import { type KubeObject, parseApiVersion } from "../../../kube/meta/index.ts";
import { type Bytes, NO_BYTES, utf8 } from "../../../lib/base/index.ts";
import { EtcdError, putRequest } from "../../../store/etcd/api/index.ts";
import { decodeAndConvert, getStorageCodec, keyOf, prefixOf } from "../registry/index.ts";
import { type Api, type Exchange, targetOf } from "../verbs/index.ts";
import { isPersisted, resourceTypeOf } from "./subjects.ts";

// Injects a concurrent write: a simulated competing writer changes an object just before the client under test does. This provokes
// conflicts, and reveals clients that overwrite the changes of others. An `Exchange` is the client's request, which has been authorized
// but not yet executed.

/** Gives the object that the request targets a new resourceVersion, without changing its content. */
export const touchObject = (exchange: Exchange): Promise<void> => bumpResourceVersion(exchange.api, keyOf(targetOf(exchange)));

/**
 * Like `touchObject`, but also adds an annotation. It writes to the store directly and bypasses admission, because the client under test
 * may itself be the admission webhook. If a real writer changes the object first, that provokes the same conflict, so there is no retry.
 */
export async function injectConcurrentWrite(exchange: Exchange): Promise<void> {
  const resourceType = resourceTypeOf(exchange);
  const { registry, cacher } = exchange.api;
  const { found: storedEntry } = await registry.store.get(keyOf(targetOf(exchange)));
  if (storedEntry === undefined) return;

  const object = await decodeAndConvert(resourceType, storedEntry);
  if (hasCompetingAnnotation(object)) return touchObject(exchange);

  const { value } = await getStorageCodec(resourceType).encode(withCompetingAnnotation(object), exchange.work, storedEntry);
  // Some resources, such as Events, are stored with a TTL.
  const ttlSeconds = resourceType.stored?.ttlSeconds;
  const result = await registry.store.update(storedEntry.key, storedEntry.revision, value, { ttlSeconds });
  if (result.kind === "ok") await cacher.waitFor(result.revision);
}

/**
 * Controllers often copy annotations from one object to another. The annotation's value is therefore the UID of the object that it was
 * injected into, so that a copied annotation does not count.
 */
const hasCompetingAnnotation = ({ metadata }: KubeObject): boolean =>
  metadata.annotations?.[COMPETING_WRITER.annotation] === (metadata.uid ?? "");

function withCompetingAnnotation(object: KubeObject): KubeObject {
  const { annotations, uid = "", managedFields = [] } = object.metadata;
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
  return { ...object, metadata };
}

/**
 * Returns whether the object in a client's update is based on a version that includes the injected write, judging by its managedFields.
 * Returns undefined if the object has no managedFields. The request body has not been validated yet, so that field may have any type.
 */
export function includesConcurrentWrite({ metadata }: KubeObject): boolean | undefined {
  const entries = metadata?.managedFields;
  return Array.isArray(entries) && entries.length > 0 ? entries.some((entry) => entry?.manager === COMPETING_WRITER.manager) : undefined;
}

/** Gives the owner of the stored object `value` a new resourceVersion, which makes its controller reconcile again. */
export async function touchOwner(exchange: Exchange, value: Bytes): Promise<void> {
  const codec = getStorageCodec(resourceTypeOf(exchange));
  const { ownerReferences = [], namespace = "" } = codec.decode(value).metadata;
  const owner = ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
  if (owner === undefined) return;

  const ownerType = exchange.api.table.byKind(parseApiVersion(owner.apiVersion)?.group ?? "", owner.kind);
  if (ownerType === undefined || !isPersisted(ownerType)) return;
  const ownerKey = `${prefixOf({ row: ownerType, namespace })}${owner.name}`;
  await bumpResourceVersion(exchange.api, ownerKey);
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
