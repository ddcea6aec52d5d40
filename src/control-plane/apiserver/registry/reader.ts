import type { KubeObject } from "../../../kube/meta/index.ts";
import type { AdmissionReader } from "../admission/types.ts";
import type { ResourceTable } from "../resources/index.ts";
import type { Cacher, ObjectStore } from "../storage/index.ts";
import { convertedAhead, decodeAndConvert, getStorageCodec } from "./objects.ts";

/**
 * Reads for plugins and authorizers. If an object is not in the cache, the store is asked, because another master may have created it a
 * moment ago.
 */
export function cachedReader(table: ResourceTable, cacher: Cacher, store: ObjectStore): AdmissionReader {
  const rowOf = (group: string, resource: string) => table.row(group, resource);
  return {
    get: (group, resource, namespace, name) => {
      const row = rowOf(group, resource);
      if (!row?.stored || name === "" || name.includes("/")) return undefined;
      const key = `${row.stored.prefix}${row.namespaced ? `${namespace}/` : ""}${name}`;
      const cached = cacher.get(key);
      if (cached !== undefined) return decodeAndConvert(row, cached);
      return store.get(key).then(({ found }) => found && decodeAndConvert(row, found));
    },
    list: async (group, resource, namespace) => {
      const row = rowOf(group, resource);
      if (!row?.stored) return [];
      const prefix = row.namespaced && namespace !== "" ? `${row.stored.prefix}${namespace}/` : row.stored.prefix;
      const loading = cacher.loading(row.stored.prefix);
      if (loading !== undefined) await loading;
      const asked = convertedAhead(row, cacher.below(prefix));
      if (asked !== undefined) await asked;
      const objects: KubeObject[] = [];
      for (const item of cacher.below(prefix)) objects.push(item.object(getStorageCodec(row).decode));
      return objects;
    },
  };
}
