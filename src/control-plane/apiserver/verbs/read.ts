import { type KubeObject, notFound } from "../../../kube/meta/index.ts";
import type { ApiResponse } from "../chain/index.ts";
import { decodeAndConvert, fromStored, groupResource, keyOf } from "../registry/index.ts";
import { CachedObject } from "../storage/index.ts";
import { type Exchange, targetOf } from "./exchange.ts";
import { objectResponse, outputOf, storedResponse } from "./respond.ts";
import { badRevision, tooLarge } from "./revisions.ts";

/** GET of one object: now; "0" as the cache has it; a revision: not older than that. */
export async function getVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const found = await read(x);
  const asStored = storedResponse(x, found, output);
  if (asStored) return asStored;
  const { row, version } = x.found;
  x.work.check();
  const stored = await decodeAndConvert(row, found, !x.info.query.get("resourceVersion"));
  const [object] = await fromStored(row, version, [stored], x.work);
  return objectResponse(x, object as KubeObject, output);
}

async function read(x: Exchange): Promise<CachedObject> {
  const target = targetOf(x);
  const key = keyOf(target);
  const asked = x.info.query.get("resourceVersion") ?? "";
  const cached = asked === "" ? await newest(x, key) : await fromCache(x, key, asked);
  if (cached) return cached;
  throw notFound(groupResource(target), x.info.name);
}
/** As new as the store at the call. Reads that come together ask the store one question; it is asked for the object where the cache is late. */
async function newest(x: Exchange, key: string): Promise<CachedObject | undefined> {
  const { cacher, registry } = x.api;
  if (await cacher.current()) return cacher.get(key);
  const { found } = await registry.store.get(key);
  return found && new CachedObject(found);
}
async function fromCache(x: Exchange, key: string, asked: string): Promise<CachedObject | undefined> {
  if (!/^\d+$/.test(asked)) throw badRevision(asked, 500);
  const revision = Number(asked);
  if (!(await x.api.cacher.waitFor(revision))) throw tooLarge(revision, x.api.cacher.revision);
  return x.api.cacher.get(key);
}
