import { equalJson, type Json } from "../../../kube/meta/index.ts";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import { type KeyValue, rangeRequest } from "../../../store/etcd/api/index.ts";
import { getStorageCodec } from "../registry/index.ts";
import type { StoredWrite } from "../storage/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { resourceTypeOf } from "./subjects.ts";

/** At most this many versions are read to find the revision at which the content first appeared. */
const VERSIONS_MAX = 16;

/**
 * Looks up the object version that an unconditional update or delete has overwritten, so that fault tests can detect a
 * client that overwrote a change it never saw. `exchange` is the request that made the write.
 *
 * In the result, `createdAt` is the revision that created the object, and `revision` is that of the overwritten version. Returns
 * undefined if the store's history does not reach back far enough.
 *
 * For an update, changes to status and metadata do not count, because other controllers make them all the time. If the spec changed at
 * revision 10 and only the status at 12, an update at 13 has overwritten revision 10.
 */
export async function findOverwrittenVersion(
  exchange: Exchange,
  { key, from: previousRevision }: StoredWrite,
): Promise<{ readonly revision: number; readonly createdAt: number } | undefined> {
  const readVersionAt = (revision: number): Promise<KeyValue | undefined> =>
    exchange.api.registry.store.etcd.range({}, rangeRequest({ key: utf8(key), revision })).then(
      ({ kvs }) => kvs[0],
      () => undefined,
    );
  const extractContent = (value: Bytes): Json => {
    const { metadata: _metadata, status: _status, ...content } = getStorageCodec(resourceTypeOf(exchange)).decode(value);
    return content as Json;
  };

  const isCreation = previousRevision === 0;
  if (isCreation) return undefined;

  // Walk back through the history until the content differs.
  let version = await readVersionAt(previousRevision);
  for (let count = 0; version !== undefined && count < VERSIONS_MAX; count++) {
    const revisions = { revision: version.modRevision, createdAt: version.createRevision };
    const isFirstVersion = version.modRevision === version.createRevision;
    if (exchange.info.verb !== "update" || isFirstVersion) return revisions;
    const previous = await readVersionAt(revisions.revision - 1);
    if (previous !== undefined && !equalJson(extractContent(previous.value), extractContent(version.value))) return revisions;
    version = previous;
  }
  return undefined;
}
