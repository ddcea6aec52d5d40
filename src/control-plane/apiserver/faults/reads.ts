import type { Injector } from "../../../faults/injector/index.js";
import { isDiscoveryPath, type RequestAttributes } from "../../../faults/table/index.js";
import { expired, failure, internalError } from "../../../kube/meta/index.js";
import type { RequestInfo } from "../chain/index.js";

// Injects faults into gets, lists and discovery requests, to test how clients cope. The injector holds the faults that a test has set.
// `Injector.take` returns a fault that matches the request's user, verb, resource and name, and counts it as triggered. Its first
// argument is the injection point, such as "read", or "page" for the later pages of a list.

/** Throws if a fault rejects the read. */
export function injectReadFaults(injector: Injector, attributes: RequestAttributes, { query }: RequestInfo): void {
  const isLaterPage = attributes.verb === "list" && Boolean(query.get("continue"));
  const kind = (injector.take("read", attributes) ?? (isLaterPage ? injector.take("page", attributes) : undefined))?.fault.kind;
  if (kind === "page-expire") throw expired("The provided continue parameter is too old, injected by the fault page-expire");
  if (kind !== undefined) throw internalError(`injected by the fault ${kind}`);
}

/** A list with resourceVersion=0 is served from the cache without pagination. */
export const isPaginatedList = ({ query }: RequestInfo): boolean => Number(query.get("limit")) > 0 && query.get("resourceVersion") !== "0";

export const SHORT_PAGE_ITEMS = 1;

/**
 * Lowers a list's limit, which a server is allowed to do. Otherwise lists in a small cluster would have only one page,
 * and a fault on a later page could never trigger.
 */
export function withShortPage(info: RequestInfo): RequestInfo {
  const query = new URLSearchParams(info.query);
  query.set("limit", String(SHORT_PAGE_ITEMS));
  return { ...info, query };
}

export function injectDiscoveryFaults(injector: Injector, path: string, user: string): void {
  const resource = path.endsWith("/") ? path.slice(0, -1) : path;
  // The injector observes only the clients that are under test.
  if (!isDiscoveryPath(resource) || !injector.observes(user)) return;
  const attributes: RequestAttributes = { side: "api", user, verb: "get", resource, subresource: "", name: "" };
  if (injector.take("discovery", attributes)) throw failure("ServiceUnavailable", "injected by the fault discovery-error");
  injector.record(attributes, { kind: "discovered" });
}
