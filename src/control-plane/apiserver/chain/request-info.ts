import { lookupTable } from "../../../lib/base/index.ts";
import type { RequestInfo } from "./types.ts";

const VERB_OF_METHOD: Readonly<Record<string, string>> = lookupTable({
  POST: "create",
  GET: "get",
  HEAD: "get",
  PUT: "update",
  PATCH: "patch",
  DELETE: "delete",
});
/** Subresources of a namespace itself, as opposed to resources in it. */
const NAMESPACE_SUBRESOURCES = new Set(["status", "finalize"]);
const SPECIAL_VERBS = new Set(["proxy", "watch"]);

const plain = (method: string, path: string, query: URLSearchParams): RequestInfo => ({
  isResource: false,
  path,
  verb: method.toLowerCase(),
  prefix: "",
  group: "",
  version: "",
  namespace: "",
  resource: "",
  subresource: "",
  name: "",
  parts: [],
  isVerbInPath: false,
  hasNamespacePrefix: false,
  query,
});

/** The verb, resource and name of a request, for authorization and dispatch (Kubernetes' RequestInfoFactory). */
export function requestInfo(method: string, url: string): RequestInfo {
  const mark = url.indexOf("?");
  const path = decoded(mark < 0 ? url : url.slice(0, mark));
  const query = new URLSearchParams(mark < 0 ? "" : url.slice(mark + 1));
  const segments = pathSegments(path);
  const [prefix, second, third] = segments;
  const isCore = prefix === "api";
  if ((!isCore && prefix !== "apis") || segments.length < (isCore ? 3 : 4)) return plain(method, path, query);
  const group = isCore ? "" : (second as string);
  const version = (isCore ? second : third) as string;
  let rest = segments.slice(isCore ? 2 : 3);
  let verb = VERB_OF_METHOD[method] ?? "";
  const isVerbInPath = SPECIAL_VERBS.has(rest[0] as string);
  if (isVerbInPath) {
    if (rest.length < 2) return plain(method, path, query);
    verb = rest[0] as string;
    rest = rest.slice(1);
  }
  const { namespace, parts } = inNamespace(rest);
  const [resource, name, subresource] = parts;
  const asked = isVerbInPath ? { verb, name: name ?? "" } : collection(verb, name ?? "", query);
  return {
    isResource: true,
    path,
    verb: asked.verb,
    prefix: prefix as string,
    group,
    version,
    namespace,
    resource: resource ?? "",
    subresource: subresource ?? "",
    name: asked.name,
    parts,
    isVerbInPath,
    hasNamespacePrefix: parts.length < rest.length,
    query,
  };
}

/**
 * The path's segments, without leading and trailing slashes; an empty one in between is an empty name. All code must use these segments:
 * parsing a path in another way would let requests bypass the authorizer.
 */
export function pathSegments(path: string): readonly string[] {
  let [from, to] = [0, path.length];
  while (path[from] === "/") from++;
  while (to > from && path[to - 1] === "/") to--;
  return from === to ? [] : path.slice(from, to).split("/");
}

function inNamespace(rest: readonly string[]): { readonly namespace: string; readonly parts: readonly string[] } {
  if (rest[0] !== "namespaces" || rest.length < 2) return { namespace: "", parts: rest };
  const inside = rest.length > 2 && !NAMESPACE_SUBRESOURCES.has(rest[2] as string);
  return { namespace: rest[1] as string, parts: inside ? rest.slice(2) : rest };
}

/**
 * Without a name, get becomes list or watch, and delete becomes deletecollection. A read may name its object with a field selector; a
 * deletion may not.
 */
function collection(verb: string, name: string, query: URLSearchParams): { readonly verb: string; readonly name: string } {
  if (name !== "") return { verb: verb === "get" && isTrue(query.get("watch")) && query.has("watch") ? "get" : verb, name };
  if (verb === "get") verb = isTrue(query.get("watch")) ? "watch" : "list";
  if (verb === "delete") verb = "deletecollection";
  if (verb !== "list" && verb !== "watch") return { verb, name };
  const terms = (query.get("fieldSelector") ?? "").split(",");
  const named = terms
    .map((term) => /^metadata\.name==?([a-z0-9](?:[-a-z0-9.]*[a-z0-9])?)$/.exec(term)?.[1])
    .findLast((n) => n !== undefined);
  return { verb, name: named ?? "" };
}

/** Kubernetes' booleans in queries: anything but these is true. */
export const isTrue = (value: string | null): boolean => value !== null && !["", "0", "false", "f", "no"].includes(value.toLowerCase());

function decoded(path: string): string {
  if (!path.includes("%")) return path;
  try {
    return decodeURIComponent(path);
  } catch {
    return path;
  }
}
