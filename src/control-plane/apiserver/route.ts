import { badRequest, failure, methodNotSupported, notFound, type StatusError, serverNotFound } from "../../kube/meta/index.ts";
import { type Clock, unlessAborted } from "../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, NO_PAGE, type RequestInfo, type RequestWork } from "./chain/index.ts";
import type { Found, PartSubresource, User } from "./resources/index.ts";
import {
  type Api,
  createVerb,
  deleteCollectionVerb,
  deleteVerb,
  type Exchange,
  getVerb,
  listVerb,
  patchVerb,
  updateVerb,
  warningHeaders,
  watchVerb,
} from "./verbs/index.ts";

/** Carries out subresources and kinds that are no reading and writing of objects (reviews, bindings, tokens, streams). */
export type ActionHandler = (x: Exchange) => Promise<ApiResponse> | undefined;

export interface RouteParts {
  readonly api: Api;
  readonly clock: Clock;
  readonly actions: readonly ActionHandler[];
}
/** A refusal with the warnings that were given before it. */
export class RefusedWithWarnings extends Error {
  override readonly name = "RefusedWithWarnings";
  readonly headers: ReadonlyMap<string, string | readonly string[]>;
  constructor(cause: unknown, headers: ReadonlyMap<string, string | readonly string[]>) {
    super("refused", { cause });
    this.headers = headers;
  }
}

interface Asking {
  readonly request: ApiRequest;
  readonly info: RequestInfo;
  readonly user: User;
  readonly work: RequestWork;
  readonly trail: { annotate(key: string, value: string): void } | undefined;
}
/** Finds the kind that a path names, and carries out what is asked of it. */
export async function toResource({ request, info, user, work, trail }: Asking, parts: RouteParts): Promise<ApiResponse> {
  const { api, clock } = parts;
  const known = api.table.find(info.group, info.version, info.resource);
  const found = known ?? (info.group.includes(".") ? await findAnew(api, info) : undefined);
  if (!found || info.parts.length > 3 + pathTail(info) || isElsewhere(found, info) || hasNoItems(found, info)) return notServed(api, info);
  if (info.isVerbInPath) checkOldWatch(request, info);
  const part = found.row.subresources.find((s) => s.name === info.subresource);
  if (info.subresource !== "" && !part) throw found.row.custom ? notFound(found.row, info.name) : serverNotFound();
  if (info.subresource !== "" && info.name === "") throw badRequest("Name parameter required.");
  // Kubernetes routes built-in kinds by the method, and custom ones by the verb.
  const refusesHead = found.row.custom === undefined ? info.subresource !== "proxy" : info.verb === "watch";
  if (request.method === "HEAD" && refusesHead) throw methodNotAllowed();
  const loading = api.cacher.loading(found.row.stored?.prefix ?? "");
  if (loading !== undefined) await unlessAborted(loading, work.signal);
  const x: Exchange = {
    api,
    request,
    work,
    info: found.row.namespaced ? info : { ...info, namespace: "" },
    found,
    part: part?.kind === "part" ? (part as PartSubresource) : undefined,
    user,
    nowMs: clock.wallMs(),
    annotate: trail && ((key, value) => trail.annotate(key, value)),
    warnings: new Set(found.version.deprecation === undefined ? [] : [found.version.deprecation]),
  };
  try {
    if (api.interceptor?.isActive) return await api.interceptor.interceptRequest(x, (own) => handleRequest(own, parts.actions));
    return await handleRequest(x, parts.actions);
  } catch (error) {
    throw x.warnings.size === 0 ? error : new RefusedWithWarnings(error, new Map(warningHeaders(x.warnings)));
  }
}
/** Another master may have added the kind a moment ago: update from the store before the client gets a 404. */
async function findAnew({ table, cacher }: Api, info: RequestInfo): Promise<Found | undefined> {
  return (await cacher.current()) ? table.find(info.group, info.version, info.resource) : undefined;
}
async function handleRequest(x: Exchange, actions: readonly ActionHandler[]): Promise<ApiResponse> {
  for (const action of actions) {
    const answer = action(x);
    if (answer) return answer;
  }
  return dispatch(x, x.found);
}
function notServed({ table }: Api, info: RequestInfo): ApiResponse {
  const isOwn = info.group === "" ? info.prefix === "api" : table.rows.some((r) => r.custom === undefined && r.group === info.group);
  if (isOwn) throw serverNotFound();
  return NO_PAGE;
}
const ITEM_VERBS: readonly string[] = ["get", "update", "patch", "delete"];
/** Reviews and the like can only be created: they have no paths of their own. */
const hasNoItems = ({ row }: Found, { name, subresource }: RequestInfo): boolean =>
  name !== "" &&
  subresource === "" &&
  row.custom === undefined &&
  !(row.verbs as readonly string[]).some((verb) => ITEM_VERBS.includes(verb));

/** The scope of a kind decides which paths exist: no nodes in a namespace, no config map without one. */
function isElsewhere({ row }: Found, { namespace, name, verb, path, hasNamespacePrefix }: RequestInfo): boolean {
  // A Namespace is authorized as if it were inside itself. Below another namespace's prefix, the rights there would reach all of them.
  if (!row.namespaced) return hasNamespacePrefix;
  if (namespace !== "" || NAMELESS_NAMESPACE.test(path)) return false;
  const isCollection = (verb === "list" || verb === "watch") && path.split("/").findLast((part) => part !== "") === row.resource;
  // A list may have its name from a field selector.
  return row.custom === undefined ? name !== "" && !isCollection : verb !== "list" && verb !== "watch";
}

/** Authorization checked the verb "watch", which is a read permission: so refuse other methods and subresources. */
function checkOldWatch({ method }: ApiRequest, { verb, subresource, name, query }: RequestInfo): void {
  if (verb !== "watch" || subresource !== "") throw serverNotFound();
  if (method !== "GET") throw methodNotAllowed();
  const terms = (query.get("fieldSelector") ?? "").split(",").filter((term) => term !== "");
  const selectsName = terms.some((term) => term === `metadata.name=${name}` || term === `metadata.name==${name}`);
  if (name !== "" && terms.length > 0 && !selectsName) throw badRequest("fieldSelector metadata.name doesn't match requested name");
}

/** Proxied paths go on behind the subresource. */
const pathTail = (info: RequestInfo): number => (info.subresource === "proxy" ? Number.POSITIVE_INFINITY : 0);

const NAMELESS_NAMESPACE = /\/namespaces\/\//;

async function dispatch(x: Exchange, found: Found): Promise<ApiResponse> {
  const { verb, subresource, name } = x.info;
  const allowed = found.row.subresources.find((s) => s.name === subresource)?.verbs ?? found.row.verbs;
  const known = ["get", "list", "watch", "create", "update", "patch", "delete", "deletecollection"].includes(verb);
  const isMisplaced = verb === "create" && name !== "" && subresource === "" && found.row.custom === undefined;
  if (!known || !(allowed as readonly string[]).includes(verb) || isMisplaced) {
    // A watch is a list with a query parameter: if the kind supports lists, the error is about the kind.
    const isKinds = found.row.custom !== undefined || (verb === "watch" && (allowed as readonly string[]).includes("list"));
    throw isKinds ? methodNotSupported(found.row, verb) : methodNotAllowed();
  }
  if ((verb === "update" || verb === "patch") && name === "")
    throw found.row.custom ? badRequest("name must be provided") : methodNotAllowed();
  // Only list and watch may span all namespaces.
  if (found.row.namespaced && x.info.namespace === "" && verb !== "list" && verb !== "watch") {
    if (!NAMELESS_NAMESPACE.test(x.info.path)) throw methodNotAllowed();
    // The path has an empty namespace segment. A create continues, and fails in the validation of its metadata.
    if (verb !== "create") throw badRequest("Namespace parameter required.");
  }
  switch (verb) {
    case "get":
      return getVerb(x);
    case "list":
      return listVerb(x);
    case "watch":
      return watchVerb(x);
    case "create":
      return createVerb(x);
    case "update":
      return updateVerb(x);
    case "patch":
      return patchVerb(x);
    case "delete":
      return deleteVerb(x);
    default:
      return deleteCollectionVerb(x);
  }
}
export const methodNotAllowed = (): StatusError =>
  failure("MethodNotAllowed", "the server does not allow this method on the requested resource", { details: {} });
