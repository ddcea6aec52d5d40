import { equalJson, type Json } from "../../../kube/meta/index.js";
import { type Bytes, utf8 } from "../../../lib/base/index.js";
import { type KeyValue, rangeRequest } from "../../../store/etcd/api/index.js";
import { storedObjects } from "../registry/index.js";
import type { StoredWrite } from "../storage/index.js";
import type { Exchange } from "../verbs/index.js";

/** At most this many versions are read to find the revision at which the content first appeared. */
const VERSIONS_MAX = 16;

/**
 * Looks up the object version that an unconditional update or delete has overwritten, so that fault tests can detect a
 * client that overwrote a change it never saw. Returns the revision at which the object was created and, for an update,
 * the revision since which it had that content. Status and metadata do not count as content, because other controllers
 * change them all the time. Returns undefined if the store's history does not reach back far enough.
 */
export async function replacedBy(
  x: Exchange,
  { key, from }: StoredWrite,
): Promise<{ readonly revision: number; readonly createdAt: number } | undefined> {
  const versionAt = (revision: number): Promise<KeyValue | undefined> =>
    x.api.registry.store.etcd.range({}, rangeRequest({ key: utf8(key), revision })).then(
      ({ kvs }) => kvs[0],
      () => undefined,
    );
  const contentOf = (value: Bytes): Json => {
    const { metadata: _metadata, status: _status, ...content } = storedObjects(x.found.row).decode(value);
    return content as Json;
  };
  let version = from === 0 ? undefined : await versionAt(from);
  for (let count = 0; version !== undefined && count < VERSIONS_MAX; count++) {
    const found = { revision: version.modRevision, createdAt: version.createRevision };
    if (x.info.verb !== "update" || found.revision === found.createdAt) return found;
    const before = await versionAt(found.revision - 1);
    if (before !== undefined && !equalJson(contentOf(before.value), contentOf(version.value))) return found;
    version = before;
  }
  return undefined;
}
