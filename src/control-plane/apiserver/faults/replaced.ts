import { equalJson, type Json } from "../../../kube/meta/index.js";
import { type Bytes, utf8 } from "../../../lib/base/index.js";
import { type KeyValue, rangeRequest } from "../../../store/etcd/api/index.js";
import { storedObjects } from "../registry/index.js";
import type { StoredWrite } from "../storage/index.js";
import type { Exchange } from "../verbs/index.js";

/** At most this many versions are read to find the revision at which the content first appeared. */
const VERSIONS_MAX = 16;

/**
 * Returns when the replaced object was created and, for an update, since when it had that content. Status and metadata do not count as
 * content, because other controllers change them all the time. Returns undefined if the history does not show it.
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
