import { type Injector, OBJECTS_PER_EVENT_MAX } from "../../../faults/injector/index.ts";
import { isDiscoveryPath, type ObjectVersion, type RequestAttributes } from "../../../faults/table/index.ts";
import { expired, failure, internalError, StatusError } from "../../../kube/meta/index.ts";
import type { ApiResponse, RequestInfo } from "../chain/index.ts";
import { prefixOf } from "../registry/index.ts";
import { RevisionCompacted } from "../storage/index.ts";
import type { Exchange } from "../verbs/index.ts";
import { isTransientError } from "./errors.ts";
import { objectNameFromKey, resourceTypeOf, type Serve, toScope } from "./subjects.ts";

// Injects faults into gets, lists and discovery requests, to test how clients cope, and records the object versions that each client
// was shown. `injector.take(point, attributes)` uses up a matching fault that a test has set for that point of the request, if any.

const SHORT_PAGE_ITEMS = 1;

/** Throws if a fault rejects the read. */
export function injectReadFaults(injector: Injector, attributes: RequestAttributes, { query }: RequestInfo): void {
  const isLaterPage = attributes.verb === "list" && Boolean(query.get("continue"));
  let activeFault = injector.take("read", attributes);
  if (isLaterPage) activeFault ??= injector.take("page", attributes);

  const kind = activeFault?.fault.kind;
  if (kind === "page-expire") throw expired("The provided continue parameter is too old, injected by the fault page-expire");
  if (kind !== undefined) throw internalError(`injected by the fault ${kind}`);
}

/** Serves a get, and records the object version that the client was `shown`, and the key and revision that the read `covers`. */
export async function serveGet(injector: Injector, exchange: Exchange, attributes: RequestAttributes, serve: Serve): Promise<ApiResponse> {
  let clientLearnedState = true;
  try {
    return await serve(exchange);
  } catch (error) {
    // An error such as 404 still tells the client the state of the object, but a 429 or 5xx does not.
    clientLearnedState = !isTransientError(error);
    throw error;
  } finally {
    const version = readCachedVersion(exchange, attributes.name);
    const covers = { scope: toScope(exchange), revision: exchange.api.cacher.revision };
    injector.record(attributes, { kind: "read", shown: [version], ...(clientLearnedState && { covers }) });
  }
}

/** Approximates the version in the response by the one in the watch cache, which is at least as new. */
function readCachedVersion(exchange: Exchange, name: string): ObjectVersion {
  const { api, info } = exchange;
  const keyPrefix = prefixOf({ row: resourceTypeOf(exchange), namespace: info.namespace });
  const cached = api.cacher.get(`${keyPrefix}${info.name}`);
  return cached ? { name, revision: cached.revision } : { name, revision: api.cacher.revision, isGone: true };
}

/** Serves and records a list. A fault may make the list stale, or shorten its pages. */
export async function serveList(injector: Injector, exchange: Exchange, attributes: RequestAttributes, serve: Serve): Promise<ApiResponse> {
  const limit = Number(exchange.info.query.get("limit"));
  // A list with resourceVersion=0 is served from the watch cache, without pagination.
  const acceptsStale = exchange.info.query.get("resourceVersion") === "0";
  const isPaged = limit > 0 && !acceptsStale;
  // Lists in a small cluster have only one page. If a fault targets a later page, force one by lowering the limit, as a server may.
  const shouldShortenPage = isPaged && limit > SHORT_PAGE_ITEMS && injector.wouldHit("page", attributes);

  const observedExchange: Exchange = {
    ...exchange,
    info: shouldShortenPage ? withShortPage(exchange.info) : exchange.info,
    onListResult: (items, revision, hasMore) =>
      injector.record(attributes, {
        kind: "read",
        shown: items
          .slice(0, OBJECTS_PER_EVENT_MAX)
          .map((item) => ({ name: objectNameFromKey(exchange, item.key), revision: item.revision })),
        revision,
        covers: { scope: toScope(exchange), revision, ...(hasMore && { isPartial: true }) },
        ...(acceptsStale && { acceptsStale }),
        ...(isPaged && { isPaged }),
        ...(shouldShortenPage && hasMore && { isShortened: true }),
      }),
  };

  const staleRevision = acceptsStale ? injector.take("list", attributes)?.fault.revision : undefined;
  return staleRevision === undefined ? serve(observedExchange) : serveStaleList(observedExchange, staleRevision, serve);
}

/** Simulates a watch cache that is stuck at this revision. If the revision has been compacted, serves the list without the fault. */
function serveStaleList(exchange: Exchange, revision: number, serve: Serve): Promise<ApiResponse> {
  const query = new URLSearchParams(exchange.info.query);
  query.set("resourceVersion", String(Math.min(revision, exchange.api.cacher.revision)));
  query.set("resourceVersionMatch", "Exact");
  // The real watch cache ignores the limit.
  query.delete("limit");

  return serve({ ...exchange, info: { ...exchange.info, query } }).catch((error: unknown) => {
    const isCompacted = error instanceof RevisionCompacted || (error instanceof StatusError && error.status.reason === "Expired");
    if (isCompacted) return serve(exchange);
    throw error;
  });
}

function withShortPage(info: RequestInfo): RequestInfo {
  const query = new URLSearchParams(info.query);
  query.set("limit", String(SHORT_PAGE_ITEMS));
  return { ...info, query };
}

export function injectDiscoveryFaults(injector: Injector, path: string, caller: Pick<RequestAttributes, "user" | "isOwn">): void {
  const resource = path.endsWith("/") ? path.slice(0, -1) : path;
  // The injector observes only the clients that are under test.
  if (!isDiscoveryPath(resource) || !injector.observes(caller.user)) return;
  const attributes: RequestAttributes = { side: "api", ...caller, verb: "get", resource, subresource: "", name: "" };
  if (injector.take("discovery", attributes)) throw failure("ServiceUnavailable", "injected by the fault discovery-error");
  injector.record(attributes, { kind: "discovered" });
}
