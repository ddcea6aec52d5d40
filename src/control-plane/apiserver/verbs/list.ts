import { apiVersionOf, expired, failure, type Json, type KubeObject } from "../../../kube/meta/index.ts";
import { TimeSlicer } from "../../../lib/host/index.ts";
import { type ApiResponse, type Headers, wantsPretty } from "../chain/index.ts";
import { printerOf } from "../printers/index.ts";
import { canServeStoredBytes, convertedAhead, fromStored, getStorageCodec, prefixOf } from "../registry/index.ts";
import {
  CachedObject,
  decodeAhead,
  RevisionCompacted,
  RevisionInFuture,
  readPages,
  type Snapshot,
  type Stored,
  spanOf,
} from "../storage/index.ts";
import { convertAhead, isConverted } from "./ahead.ts";
import { decodeContinue, encodeContinue } from "./continue-token.ts";
import { type Exchange, targetOf } from "./exchange.ts";
import { LARGE_BODY_BYTES, SELECTED_AT_ONCE, WHOLE_LIST_BYTES_MAX } from "./limits.ts";
import { encodeListInChunks, type LazyList } from "./list-chunks.ts";
import { MEDIA_TYPES, type Output } from "./negotiation.ts";
import { type ListOptions, listOptions } from "./options.ts";
import {
  encodeValue,
  findEncodedForm,
  type ListMeta,
  outputOf,
  shaped,
  tableRow,
  toPartialObjectMetadata,
  warningHeaders,
} from "./respond.ts";
import { badRevision, tooLarge } from "./revisions.ts";
import { type Filter, filterOf } from "./selection.ts";

/** Items of a list, all of one revision. */
interface Listed {
  readonly items: readonly CachedObject[];
  readonly revision: number;
  readonly continue: string;
  readonly remaining: number | undefined;
}

export async function listVerb(x: Exchange): Promise<ApiResponse> {
  const output = outputOf(x);
  const options = listOptions(x.info.query, false);
  const listed = await list(x, options);
  x.onListResult?.(listed.items, listed.revision, listed.continue !== "");
  return listResponse(x, listed, output);
}

export async function listResponse(x: Exchange, listed: Listed, output: Output): Promise<ApiResponse> {
  const meta: ListMeta = {
    resourceVersion: String(listed.revision),
    // A list of custom objects has no Go type that would leave an empty token out.
    ...(listed.continue === "" && (x.found.row.custom === undefined || output.as !== "object") ? {} : { continue: listed.continue }),
    ...(listed.remaining === undefined ? {} : { remainingItemCount: listed.remaining }),
  };
  const { row, version } = x.found;
  const headers: Headers = new Map<string, string | readonly string[]>([
    ["content-type", MEDIA_TYPES[output.format]],
    ...warningHeaders(x.warnings),
  ]);
  if (output.as === "PartialObjectMetadata") {
    throw failure("NotAcceptable", `you requested PartialObjectMetadata, but the requested object is a list (*core.${row.listKind})`);
  }
  const isPretty = wantsPretty(x.request.header("user-agent"), x.info.query);
  const plain = output.format === "json" && output.as === "object" && !isPretty;
  const { items } = listed;
  const isJoined = plain && canServeStoredBytes(row, version);
  const { decode } = getStorageCodec(row);
  const bytes = items.reduce((sum, item) => sum + item.size, 0);
  const isLarge = x.request.takesPieces === true && bytes > WHOLE_LIST_BYTES_MAX;
  const form = !isLarge || isJoined || (output.format === "json" && isPretty) ? undefined : findEncodedForm(x, output, "item");
  const isEncoded = (item: CachedObject): boolean => (isJoined ? item.isEncoded(decode) : form?.has(item) === true);
  await decodeAhead(
    items.filter((item) => !isEncoded(item)),
    decode,
    x.api.clock,
  );
  const built = isJoined ? joinedList(x, items, meta) : await shownList(x, items, output, meta);
  const shown: LazyList = form === undefined ? built : { ...built, reuse: (i, encode) => form.get(items[i] as CachedObject, encode) };
  if (isLarge) {
    // Only converted objects are held by this list. All others belong to the cache.
    const heldBytes = canServeStoredBytes(row, version) ? items.length * ITEM_REFERENCE_BYTES : bytes;
    return { kind: "bytes", code: 200, headers, body: [], pieces: { ...encodeListInChunks(x, shown, output), heldBytes } };
  }
  const body = isJoined ? [...encodeListInChunks(x, shown, output)] : [await encodeValue(x, wholeOf(shown, output), output)];
  return { kind: "bytes", code: 200, headers, body };
}

const ITEM_REFERENCE_BYTES = 16;

const wholeOf = ({ envelope, length, element }: LazyList, output: Output): KubeObject => ({
  ...envelope,
  [output.as === "Table" ? "rows" : "items"]: Array.from({ length }, (_, i) => element(i)),
});

function listFrame(x: Exchange, meta: ListMeta): KubeObject {
  const apiVersion = apiVersionOf({ group: x.found.row.group, version: x.found.version.name });
  return { kind: x.found.row.listKind, apiVersion, metadata: meta, items: [] } as unknown as KubeObject;
}
/** Items of built-in kinds carry no kind and apiVersion of their own. */
function asItem(x: Exchange, object: KubeObject): Json {
  if (x.found.row.custom) return object as Json;
  const { kind: _k, apiVersion: _a, ...rest } = object;
  return rest as Json;
}

/** Builds the list by concatenating the encoded objects from the cache. */
function joinedList(x: Exchange, items: readonly CachedObject[], meta: ListMeta): LazyList {
  const { decode } = getStorageCodec(x.found.row);
  const at = (i: number) => items[i] as CachedObject;
  return {
    envelope: listFrame(x, meta),
    length: items.length,
    sizeCacheKey: at,
    element: (i) => asItem(x, at(i).object(decode)),
    cachedJson: (i) => at(i).storedItem(decode),
  };
}

async function shownList(x: Exchange, items: readonly CachedObject[], output: Output, meta: ListMeta): Promise<LazyList> {
  const { row, version } = x.found;
  const { decode } = getStorageCodec(row);
  const order = output.as === "Table" ? printerOf(row, version)?.order : undefined;
  let objects: readonly KubeObject[] | undefined;
  if (!canServeStoredBytes(row, version) || order !== undefined) {
    objects = await fromStored(
      row,
      version,
      items.map((item) => item.object(decode)),
      x.work,
    );
    if (order !== undefined) objects = objects.toSorted(order);
  }
  const object = (i: number): KubeObject => objects?.[i] ?? (items[i] as CachedObject).object(decode);
  const shared = { length: items.length, sizeCacheKey: (i: number): object => objects?.[i] ?? (items[i] as CachedObject) };
  if (output.as === "object") return { ...shared, envelope: listFrame(x, meta), element: (i) => asItem(x, object(i)) };
  const envelope = shaped(x, [], output, meta, true);
  const element =
    output.as === "Table"
      ? tableRow(x, envelope.apiVersion, () => items.map((_, i) => object(i)))
      : (o: KubeObject) => toPartialObjectMetadata(o, envelope.apiVersion) as Json;
  return { ...shared, envelope, element: (i) => element(object(i)) };
}

export async function list(x: Exchange, options: ListOptions): Promise<Listed> {
  const filter = filterOf(x, options);
  const listed = await select(x, options, filter);
  x.work.check();
  // A client that asks for the newest state gets a conversion webhook's newest answers too; for selectors they were just given.
  const asked = convertedAhead(x.found.row, listed.items, filter.selectsEverything && options.resourceVersion === "");
  if (asked !== undefined) await asked;
  return listed;
}

/** Implements the table of resourceVersion, resourceVersionMatch, limit and continue in Kubernetes' "API Concepts". */
async function select(x: Exchange, options: ListOptions, filter: Filter): Promise<Listed> {
  const prefix = prefixOf(targetOf(x));
  const indexing = x.api.cacher.indexing(prefix, filter.term);
  if (indexing !== undefined) await indexing;
  if (options.continueToken !== "") return continueList(x, options, filter, prefix);
  const asked = options.resourceVersion;
  if (asked !== "" && !/^\d+$/.test(asked)) throw badRevision(asked, 400);
  const revision = Number(asked || 0);
  const exact = revision > 0 && (options.match === "Exact" || (options.match === "" && options.limit > 0));
  if (exact) return atRevision(x, { prefix, from: prefix, revision, limit: options.limit, filter });
  await freshEnough(x, asked, revision);
  if (!filter.selectsEverything && isConverted(x)) await convertAhead(x, prefix, asked === "");
  const limit = asked === "0" ? 0 : options.limit;
  const { cacher } = x.api;
  return fromCache(x, { prefix, from: prefix, limit, filter }, cacher.revision, cacher.now(prefix, prefix, filter.term));
}

/** The cache is what the request may see: current, any, or not older than. */
export async function freshEnough(x: Exchange, asked: string, revision: number): Promise<void> {
  const { cacher } = x.api;
  if (asked === "0") return;
  const reached = asked === "" ? await cacher.current() : await cacher.waitFor(revision);
  if (!reached) throw tooLarge(revision, cacher.revision);
}
interface Scan {
  readonly prefix: string;
  readonly from: string;
  readonly limit: number;
  readonly filter: Filter;
}

function fromCache(x: Exchange, scan: Scan, revision: number, { objects, count }: Snapshot): Listed | Promise<Listed> {
  if (!scan.filter.selectsEverything) return selectedInTurns(x, scan, revision, objects);
  const items: CachedObject[] = [];
  for (const item of objects) {
    if (scan.limit > 0 && items.length === scan.limit) return page(items, `${items.at(-1)?.key}\0`, revision, scan, count - items.length);
    items.push(item);
  }
  return page(items, undefined, revision, scan, 0);
}
/** A selector may have to look at a hundred thousand objects, and to decode them: other requests go on meanwhile. */
async function selectedInTurns({ api }: Exchange, scan: Scan, revision: number, all: Iterable<CachedObject>): Promise<Listed> {
  const turns = new TimeSlicer(api.clock);
  const items: CachedObject[] = [];
  let seen = 0;
  for (const item of all) {
    if (seen++ % SELECTED_AT_ONCE === 0 || item.size > LARGE_BODY_BYTES) await turns.next();
    if (!scan.filter.matches(item)) continue;
    if (scan.limit > 0 && items.length === scan.limit) return page(items, `${items.at(-1)?.key}\0`, revision, scan, 0);
    items.push(item);
  }
  return page(items, undefined, revision, scan, 0);
}
function page(items: readonly CachedObject[], next: string | undefined, revision: number, scan: Scan, remaining: number): Listed {
  if (next === undefined) return { items, revision, continue: "", remaining: undefined };
  return {
    items,
    revision,
    continue: encodeContinue({ revision, from: next }, scan.prefix),
    remaining: scan.filter.selectsEverything ? remaining : undefined,
  };
}

/** At exactly this revision; 0: the store's newest. Later pages of a list come from the cache too, as long as it has the changes since. */
async function atRevision(x: Exchange, scan: Scan & { readonly revision: number }): Promise<Listed> {
  const { cacher, registry } = x.api;
  const { revision, prefix, from } = scan;
  const isCached = revision >= cacher.oldest(prefix) && revision <= cacher.revision;
  if (revision === 0 || !isCached || isConverted(x)) return fromStore(x, scan);
  // What the store has compacted is too old on every master, whatever its cache remembers.
  await registry.store.checkRevision(revision);
  const snapshot = cacher.snapshot(revision, prefix, from, scan.filter.term);
  return snapshot === undefined ? fromStore(x, scan) : fromCache(x, scan, revision, snapshot);
}

async function fromStore(x: Exchange, scan: Scan & { readonly revision: number }): Promise<Listed> {
  const items: CachedObject[] = [];
  let { revision } = scan;
  for await (const got of storePages(x, scan)) {
    x.work.check();
    // The first page decides the revision of the others.
    revision = got.revision;
    const found = got.items.map((stored) => cachedOr(x, stored));
    const asked = scan.filter.selectsEverything ? undefined : convertedAhead(x.found.row, found);
    if (asked !== undefined) await asked;
    for (const [i, item] of found.entries()) {
      if (!scan.filter.selectsEverything && !scan.filter.matches(item)) continue;
      items.push(item);
      if (scan.limit > 0 && items.length === scan.limit) {
        const more = i < found.length - 1 || got.more;
        return page(items, more ? `${item.key}\0` : undefined, revision, scan, got.count - (i + 1));
      }
    }
  }
  return page(items, undefined, revision, scan, 0);
}
/** The cache's object, which may be decoded already, if it has this revision. */
function cachedOr(x: Exchange, stored: Stored): CachedObject {
  const cached = x.api.cacher.get(stored.key);
  return cached?.revision === stored.revision ? cached : new CachedObject(stored);
}
async function* storePages({ api }: Exchange, { prefix, from, revision, limit, filter }: Scan & { readonly revision: number }) {
  const how = { prefix, sizeSample: api.cacher.amount(prefix), ...(limit > 0 && filter.selectsEverything ? { keysMax: limit } : {}) };
  try {
    yield* readPages(api.registry.store, { from, to: spanOf(prefix).to }, revision, how);
  } catch (error) {
    throw error instanceof RevisionInFuture ? tooLarge(revision, api.cacher.revision) : error;
  }
}
const LIST_EXPIRED = "The resourceVersion for the provided list is too old.";
const CONTINUE_EXPIRED =
  "The provided continue parameter is too old to display a consistent list result. You can start a new list without the continue parameter, or use the continue token in this response to retrieve the remainder of the results. Continuing with the provided token results in an inconsistent list - objects that were created, modified, or deleted between the time the first chunk was returned and now may show up in the list.";

async function continueList(x: Exchange, options: ListOptions, filter: Filter, prefix: string): Promise<Listed> {
  const at = decodeContinue(options.continueToken, prefix);
  if (options.resourceVersion !== "" && options.resourceVersion !== "0") {
    throw failure("BadRequest", "specifying resource version is not allowed when using continue");
  }
  // A client that accepts any revision gets all the rest at once, as from a cache.
  const limit = options.resourceVersion === "0" ? 0 : options.limit;
  try {
    return await atRevision(x, { prefix, from: at.from, revision: Math.max(0, at.revision), limit, filter });
  } catch (error) {
    if (!(error instanceof RevisionCompacted)) throw error;
    throw expired(CONTINUE_EXPIRED, { continue: encodeContinue({ revision: -1, from: at.from }, prefix) });
  }
}
/** For lists at a revision that history no longer has. */
export function asExpired(error: unknown): unknown {
  return error instanceof RevisionCompacted ? expired(LIST_EXPIRED) : error;
}
