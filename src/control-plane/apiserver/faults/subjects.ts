import { type RequestAttributes, type Scope, singleKeyScope, type WatchStart, type WatchSubject } from "../../../faults/table/index.js";
import { COMPONENT_HEADER, groupResourceText } from "../../../kube/meta/index.js";
import { latin1, nearest, utf8 } from "../../../lib/base/index.js";
import type { ApiRequest } from "../chain/index.js";
import { prefixOf } from "../registry/index.js";
import type { ResourceRow, ResourceTable } from "../resources/index.js";
import type { Exchange } from "../verbs/index.js";

// Describes API requests for the fault injector, which matches faults against a request's user, verb, resource and name (its
// subject) and tracks the key range and selectors that a read covers (its `Scope`). An `Exchange` is an authorized request,
// and its `found.row` describes the requested resource. `row.stored` is set if that resource is persisted.

/** Extracts "namespace/name" or "name" from a key of the request's resource. */
export const objectNameFromKey = ({ found: resolved }: Exchange, key: string): string =>
  key.slice(prefixOf({ row: resolved.row, namespace: "" }).length);

/**
 * True for requests from the cluster's own components. In-process calls carry an identity. Over the network, components
 * send a header, because their user names may also be used by other clients.
 */
export const isFromCluster = (request: ApiRequest): boolean =>
  request.identity !== undefined || request.header(COMPONENT_HEADER) !== undefined;

export function toSubject({ api, info, found: resolved, user, request }: Exchange): RequestAttributes {
  const { verb, subresource, namespace, name } = info;
  const isCollection = name === "" || verb === "list" || verb === "watch";
  const qualifiedName = namespace === "" ? name : `${namespace}/${name}`;
  const objectName = isCollection ? "" : qualifiedName;
  return {
    side: "api",
    user: api.interceptor?.clientNameOf(user) ?? user.name,
    verb,
    resource: groupResourceText(resolved.row),
    subresource,
    name: objectName,
    // `isOwn` marks a request from one of the cluster's own components.
    ...(isFromCluster(request) && { isOwn: true }),
  };
}

/** Describes what an RBAC rule would have to allow, such as "update deployments.apps/status in namespace shop". */
export function describeRequiredRule(info: Exchange["info"]): string {
  const { isResource, verb, path, subresource, namespace } = info;
  if (!isResource) return `${verb} ${path}`;
  return `${verb} ${groupResourceText(info)}${subresource && `/${subresource}`}${namespace && ` in namespace ${namespace}`}`;
}

export function toWatchSubject(exchange: Exchange): WatchSubject {
  const { namespace, query } = exchange.info;
  const selection = [namespace, query.get("labelSelector"), query.get("fieldSelector")].filter(Boolean).join(" ");
  // `after` is the revision after which the watch starts. It is left out if the watch starts at the current revision.
  const after = query.get("sendInitialEvents") === "true" ? 0 : Number(query.get("resourceVersion"));
  return { ...toSubject(exchange), selection, ...(after > 0 && { after }) };
}

/** Returns the key range that a get, a list or a watch covers. */
export function toScope({ found: { row }, info: { namespace, name, query } }: Exchange): Scope {
  const prefix = prefixOf({ row, namespace });
  const isSingle = name !== "" && (namespace !== "" || !row.namespaced);
  // A prefix ends with "/", and "0" is the next character.
  const keys = isSingle ? singleKeyScope(latin1(utf8(`${prefix}${name}`))) : { start: prefix, end: `${prefix.slice(0, -1)}0` };
  const [labels, fields] = [query.get("labelSelector"), query.get("fieldSelector")];
  const isSelectorRedundant = isSingle && fields === `metadata.name=${name}`;
  return { ...keys, ...(labels && { labels }), ...(fields && !isSelectorRedundant && { fields }) };
}

const CLIENT_ID_CHARS_MAX = 200;
/** kubectl identifies each of its processes in a header. */
const identifyClient = ({ request }: Exchange): string =>
  [request.header("kubectl-session"), request.header("user-agent")].filter(Boolean).join(" ").slice(0, CLIENT_ID_CHARS_MAX);

export function describeWatchStart(exchange: Exchange): WatchStart {
  const { query } = exchange.info;
  const start = {
    client: identifyClient(exchange),
    present: exchange.api.cacher.revision,
    ...(exchange.found.row.stored !== undefined && { scope: toScope(exchange) }),
  };
  // `present` is the current revision. `initial` is set if the watch begins with the current state. It is "marked" if a
  // bookmark marks the end of those events.
  if (query.has("sendInitialEvents")) return query.get("sendInitialEvents") === "true" ? { ...start, initial: "marked" } : start;
  return Number(query.get("resourceVersion")) > 0 ? start : { ...start, initial: "unmarked" };
}

const listAliases = (row: ResourceRow): readonly string[] =>
  [row.resource, row.singular, row.kind.toLowerCase(), ...row.shortNames].flatMap((name) => [name, `${name}.${row.group}`]);

/**
 * Resolves any name that kubectl accepts to the resource name that faults use. Throws if there is no such resource, or
 * if `object` has a namespace although the resource is cluster-scoped, or the reverse.
 */
export function resolveResourceName({ rows }: ResourceTable, name: string, object?: string): string {
  const persistedResources = rows.filter((row) => row.stored !== undefined);
  const row = persistedResources.find((candidate) => listAliases(candidate).includes(name.toLowerCase()));
  if (row !== undefined && object !== undefined && object.includes("/") !== row.namespaced)
    throw new Error(`an object of ${row.resource} must be given as ${row.namespaced ? "NAMESPACE/NAME" : "NAME"}, not as ${object}`);
  if (row !== undefined) return groupResourceText(row);
  const suggestion = nearest(
    name,
    persistedResources.map(({ resource }) => resource),
  );
  throw new Error(`the cluster has no resource named ${name}${suggestion === undefined ? "" : `. Did you mean ${suggestion}?`}`);
}

/** Maps each key prefix to its resource. If two resources share their objects, the first one wins. */
export const storedResources = ({ rows }: ResourceTable): ReadonlyMap<string, string> =>
  new Map(rows.flatMap((row) => (row.stored === undefined ? [] : [[row.stored.prefix, groupResourceText(row)] as const])).toReversed());
