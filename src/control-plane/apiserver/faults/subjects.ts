import { AGENT_CHARS_MAX } from "../../../faults/injector/index.ts";
import {
  fromServerName,
  type RequestAttributes,
  type Scope,
  singleKeyScope,
  type WatchStart,
  type WatchSubject,
} from "../../../faults/table/index.ts";
import { COMPONENT_HEADER, groupResourceText } from "../../../kube/meta/index.ts";
import { latin1, nearest, utf8 } from "../../../lib/base/index.ts";
import type { ApiRequest, ApiResponse } from "../chain/index.ts";
import { prefixOf } from "../registry/index.ts";
import type { ResourceRow, ResourceTable } from "../resources/index.ts";
import type { Exchange } from "../verbs/index.ts";

// Describes API requests for the fault injector, which tests a client by failing or delaying its requests. The injector also handles
// etcd requests, so it has its own types for both: `RequestAttributes` decide which faults apply to a request, and a `Scope` records
// which storage keys a client has read or is watching.
//
// The input is an `Exchange`: an authorized request with its user, its parsed URL (`info`), and the resource type that was found for it.

/** Runs the API server's normal handler, without faults. */
export type Serve = (exchange: Exchange) => Promise<ApiResponse>;

/** Returns the requested resource's row in the API server's table of resource types. */
export const resourceTypeOf = (exchange: Exchange): ResourceRow => exchange.found.row;

/** Some resources, such as TokenReviews, are never written to the store. */
export const isPersisted = (row: ResourceRow): boolean => row.stored !== undefined;

/** Extracts "namespace/name" or "name" from a storage key of the request's resource. */
export const objectNameFromKey = ({ found: { row } }: Exchange, key: string): string => key.slice(prefixOf({ row, namespace: "" }).length);

/**
 * True for requests from the cluster's own components. `request.identity` is set only for calls from within this process.
 * Over the network, components identify themselves with a header, because other clients may use the same user names.
 */
export const isFromCluster = (request: ApiRequest): boolean =>
  request.identity !== undefined || request.header(COMPONENT_HEADER) !== undefined;

/** Returns the attributes against which faults are matched: who sent the request, and what it does to which object. */
export function toRequestAttributes({ api, info, found: { row }, user, request }: Exchange): RequestAttributes {
  const { verb, subresource, namespace, name } = info;
  const isCollection = name === "" || verb === "list" || verb === "watch";
  const qualifiedName = namespace === "" ? name : `${namespace}/${name}`;
  const objectName = isCollection ? "" : qualifiedName;
  return {
    side: "api", // An etcd request has the side "store".
    // A test may assign different names to clients that share a user.
    user: api.interceptor?.clientNameOf(user) ?? user.name,
    verb,
    resource: groupResourceText(row),
    subresource,
    name: objectName,
    agent: request.header("user-agent")?.slice(0, AGENT_CHARS_MAX) ?? "",
    instance: fromServerName(request.serverName),
    // This distinguishes the cluster's own requests from those of outside clients.
    ...(isFromCluster(request) && { isOwn: true }),
  };
}

/** Describes what an RBAC rule would have to allow, such as "update deployments.apps/status in namespace shop". */
export function describeRequiredRule(info: Exchange["info"]): string {
  const { isResource, verb, path, subresource, namespace } = info;
  if (!isResource) return `${verb} ${path}`;
  return `${verb} ${groupResourceText(info)}${subresource && `/${subresource}`}${namespace && ` in namespace ${namespace}`}`;
}

/** Returns the attributes of a watch request, including the objects that it selects and the revision after which it starts. */
export function toWatchSubject(exchange: Exchange): WatchSubject {
  const { namespace, query } = exchange.info;
  // An example is "shop app=web spec.nodeName=node-1".
  const namespaceAndSelectors = [namespace, query.get("labelSelector"), query.get("fieldSelector")].filter(Boolean).join(" ");
  const resourceVersion = Number(query.get("resourceVersion"));
  const resumesFromRevision = query.get("sendInitialEvents") !== "true" && resourceVersion > 0;
  return { ...toRequestAttributes(exchange), selection: namespaceAndSelectors, ...(resumesFromRevision && { after: resourceVersion }) };
}

/** Returns the range of storage keys that a get, a list or a watch covers, and its label and field selectors. */
export function toScope({ found: { row }, info: { namespace, name, query } }: Exchange): Scope {
  const prefix = prefixOf({ row, namespace });
  const isSingleObject = name !== "" && (namespace !== "" || !row.namespaced);
  const keys = isSingleObject ? singleKeyScope(toByteString(`${prefix}${name}`)) : toPrefixScope(prefix);

  const [labels, fields] = [query.get("labelSelector"), query.get("fieldSelector")];
  // A watch of a single object names it in a field selector, which adds nothing to a range of one key.
  const isSelectorRedundant = isSingleObject && fields === `metadata.name=${name}`;
  return { ...keys, ...(labels && { labels }), ...(fields && !isSelectorRedundant && { fields }) };
}

/** A `Scope` holds keys with one character per byte. */
const toByteString = (key: string): string => latin1(utf8(key));

/** The range ends at the prefix with its final "/" replaced by the next ASCII character, "0". */
const toPrefixScope = (prefix: string): Scope => ({ start: prefix, end: `${prefix.slice(0, -1)}0` });

/** Returns a string that tells apart the clients of one user. The `kubectl-session` header is unique to each kubectl process. */
const identifyClient = ({ request }: Exchange): string =>
  [request.header("kubectl-session"), request.header("user-agent")].filter(Boolean).join(" ").slice(0, AGENT_CHARS_MAX);

/** Describes a newly opened watch: its client, the server's current revision, its keys, and whether it sends initial events. */
export function describeWatchStart(exchange: Exchange): WatchStart {
  const initial = describeInitialEvents(exchange.info);
  return {
    client: identifyClient(exchange),
    present: exchange.api.cacher.revision,
    ...(isPersisted(resourceTypeOf(exchange)) && { scope: toScope(exchange) }),
    ...(initial && { initial }),
  };
}

/** Returns "marked" if the client requested initial events with a bookmark, "unmarked" if it gets them by default, and otherwise undefined. */
function describeInitialEvents({ query }: Exchange["info"]): WatchStart["initial"] {
  if (query.has("sendInitialEvents")) return query.get("sendInitialEvents") === "true" ? "marked" : undefined;
  // Without that parameter, a watch with no resourceVersion (or 0) sends the existing objects too, but its client expects no end of them.
  return Number(query.get("resourceVersion")) > 0 ? undefined : "unmarked";
}

const listAliases = (row: ResourceRow): readonly string[] =>
  [row.resource, row.singular, row.kind.toLowerCase(), ...row.shortNames].flatMap((name) => [name, `${name}.${row.group}`]);

/**
 * Resolves any name that kubectl accepts, such as "deploy", to the name that faults use, such as "deployments.apps". Throws
 * if there is no such resource. If an `object` is given, it must be "NAMESPACE/NAME" for a namespaced resource, and "NAME"
 * for a cluster-scoped resource.
 */
export function resolveResourceName({ rows }: ResourceTable, name: string, object?: string): string {
  const persistedResources = rows.filter(isPersisted);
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

/**
 * Maps each storage key prefix to the name of its resource. If two resources are stored under the same prefix, the first
 * in the table is used. The entries are reversed because a Map keeps the last value for a key.
 */
export const mapKeyPrefixesToResources = ({ rows }: ResourceTable): ReadonlyMap<string, string> =>
  new Map(rows.flatMap((row) => (row.stored === undefined ? [] : [[row.stored.prefix, groupResourceText(row)] as const])).toReversed());
