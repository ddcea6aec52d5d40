import { parseApiVersion } from "../../../kube/meta/index.js";
import { type Bytes, NO_BYTES, utf8 } from "../../../lib/base/index.js";
import { EtcdError, putRequest } from "../../../store/etcd/api/index.js";
import { keyOf, prefixOf, storedObjects } from "../registry/index.js";
import { type Api, type Exchange, targetOf } from "../verbs/index.js";

/** A rival's write of the request's object. */
export const touch = (x: Exchange): Promise<void> => rewrite(x.api, keyOf(targetOf(x)));

/** A rival's write of the object that controls the one with these bytes, which makes a controller look at both again. */
export async function touchOwner(x: Exchange, value: Bytes): Promise<void> {
  const { ownerReferences = [], namespace = "" } = storedObjects(x.found.row).decode(value).metadata;
  const owner = ownerReferences.find(({ controller }) => controller) ?? ownerReferences[0];
  const row = owner && x.api.table.byKind(parseApiVersion(owner.apiVersion)?.group ?? "", owner.kind);
  if (owner !== undefined && row?.stored !== undefined) await rewrite(x.api, `${prefixOf({ row, namespace })}${owner.name}`);
}

/** Stores the same content under a new resourceVersion, as a storage migration does, so no end state shows it. Watches have the event when this resolves. */
async function rewrite({ registry, cacher }: Api, key: string): Promise<void> {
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
