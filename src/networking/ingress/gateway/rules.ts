import type { Service } from "../../../kube/api/index.ts";
import { parseDuration } from "../../../kube/meta/index.ts";
import { minOf } from "../../../lib/base/index.ts";
import type { Changes, Field, HeaderChanges, Mirror, Rewrite, Route, RouteBackend, Share } from "../routes/index.ts";
import { type ConditionResult, falseCondition, trueCondition } from "./conditions.ts";
import { isAllowed } from "./references.ts";
import type {
  BackendRef,
  HeaderFilter,
  HttpRoute,
  NamedValue,
  PathModifier,
  ReferenceGrant,
  RouteFilter,
  RouteMatch,
  RouteRule,
} from "./types.ts";

export interface BackendObjects {
  readonly grants: readonly ReferenceGrant[];
  service(namespace: string, name: string): Service | undefined;
}
/** The routes of an object for every host, and what its status says of them. */
export interface ReadRules {
  readonly routes: readonly Omit<Route, "host">[];
  /** Set if the object asks for something that is not carried out. */
  readonly refused: ConditionResult | undefined;
  readonly resolved: ConditionResult;
}

const REDIRECT_STATUS = 302;
const NS_PER_MS = 1_000_000;
const DEFAULT_MATCH: RouteMatch = { path: { type: "PathPrefix", value: "/" } };

export function readRules(route: HttpRoute, objects: BackendObjects): ReadRules {
  const { namespace = "" } = route.metadata;
  const rules = route.spec.rules ?? [{}];
  const unknown = rules.flatMap(unsupported)[0];
  const problems: ConditionResult[] = [];
  const find: FindBackend = (ref) => {
    const problem = problemOf(ref, namespace, objects);
    if (problem !== undefined) problems.push(problem);
    return problem === undefined ? { namespace: ref.namespace ?? namespace, service: ref.name, port: ref.port ?? 0 } : undefined;
  };
  const toShare = (ref: BackendRef): Share => ({ weight: ref.weight ?? 1, backend: find(ref), changes: changesOf(ref.filters, find) });
  const routes = rules.flatMap(({ matches = [], filters, backendRefs = [], timeouts }) => {
    const rest = { changes: changesOf(filters, find), shares: backendRefs.map(toShare), timeoutMs: timeoutOf(timeouts) };
    return (matches.length === 0 ? [DEFAULT_MATCH] : matches).map((match) => ({ ...matchOf(match), ...rest }));
  });
  return {
    routes,
    refused: unknown === undefined ? undefined : falseCondition("Accepted", "UnsupportedValue", `${unknown} is not supported`),
    resolved: problems[0] ?? trueCondition("ResolvedRefs"),
  };
}

function matchOf({ path, method, headers, queryParams }: RouteMatch): Pick<Route, "path" | "isExact" | "method" | "headers" | "query"> {
  const { type = "PathPrefix", value = "/" } = path ?? {};
  const isExact = type === "Exact";
  return {
    path: isExact || value === "/" ? value : value.replace(/\/$/, ""),
    isExact,
    ...(method === undefined ? {} : { method }),
    headers: fieldsOf(headers),
    // Only the first of several conditions on one parameter counts.
    query: (queryParams ?? []).filter(({ name }, i, all) => all.findIndex((one) => one.name === name) === i),
  };
}
const fieldsOf = (values: readonly NamedValue[] = []): readonly Field[] => {
  const fields = values.map(({ name, value }) => ({ name: name.toLowerCase(), value }));
  return fields.filter(({ name }, i) => fields.findIndex((one) => one.name === name) === i);
};

function problemOf(ref: BackendRef, from: string, { grants, service }: BackendObjects): ConditionResult | undefined {
  const { group = "", kind = "Service", namespace = from, name, port } = ref;
  const problem = (reason: string, message: string): ConditionResult => falseCondition("ResolvedRefs", reason, message);
  if (group !== "" || kind !== "Service") return problem("InvalidKind", `${kind} ${name} is not a Service`);
  if (!isAllowed(grants, { kind: "HTTPRoute", namespace: from }, { kind, namespace, name }))
    return problem("RefNotPermitted", `no ReferenceGrant in ${namespace} allows this route to use the service ${name}`);
  const found = service(namespace, name);
  if (found === undefined) return problem("BackendNotFound", `there is no service ${namespace}/${name}`);
  // It may lead out of the cluster. Source: BackendObjectReference of the Gateway API.
  if (found.spec.type === "ExternalName") return problem("InvalidKind", `the service ${namespace}/${name} is an ExternalName`);
  if (!found.spec.ports?.some((one) => one.port === port))
    return problem("BackendNotFound", `the service ${namespace}/${name} has no port ${port}`);
  return undefined;
}

/** The shorter one: a request is sent once. */
function timeoutOf({ request = "0s", backendRequest = "0s" }: NonNullable<RouteRule["timeouts"]> = {}): number | undefined {
  const limits = [request, backendRequest].map((text) => Number(parseDuration(text) ?? 0) / NS_PER_MS).filter((ms) => ms > 0);
  return limits.length === 0 ? undefined : minOf(limits);
}

const FILTERS: ReadonlySet<string> = new Set([
  "RequestHeaderModifier",
  "ResponseHeaderModifier",
  "RequestRedirect",
  "RequestMirror",
  "URLRewrite",
]);
/** What a rule asks for that is not carried out. */
function unsupported({ matches = [], filters = [], backendRefs = [] }: RouteRule): readonly string[] {
  const all = [...filters, ...backendRefs.flatMap((ref) => ref.filters ?? [])];
  const fields = matches.flatMap(({ headers = [], queryParams = [] }) => [...headers, ...queryParams]);
  return [
    ...all.filter(({ type }) => !FILTERS.has(type)).map(({ type }) => `the filter ${type}`),
    ...matches.filter(({ path }) => path?.type === "RegularExpression").map(() => "a regular expression as a path"),
    ...fields.filter(({ type }) => type === "RegularExpression").map(({ name }) => `a regular expression for ${name}`),
  ];
}

type FindBackend = (ref: BackendRef) => RouteBackend | undefined;
function changesOf(filters: readonly RouteFilter[] = [], find: FindBackend): Changes {
  const mirrors = filters.flatMap((filter) => mirrorsOf(filter, find));
  const changes: Changes = {};
  for (const filter of filters) Object.assign(changes, changeOf(filter));
  return mirrors.length === 0 ? changes : { ...changes, mirrors };
}
function mirrorsOf({ requestMirror }: RouteFilter, find: FindBackend): readonly Mirror[] {
  if (requestMirror === undefined) return [];
  const { backendRef, percent = 100, fraction } = requestMirror;
  const backend = find(backendRef);
  const part = fraction === undefined ? percent / 100 : fraction.numerator / (fraction.denominator ?? 100);
  return backend === undefined ? [] : [{ backend, part }];
}
function changeOf({ requestHeaderModifier, responseHeaderModifier, requestRedirect, urlRewrite }: RouteFilter): Changes {
  if (requestHeaderModifier !== undefined) return { request: headersOf(requestHeaderModifier) };
  if (responseHeaderModifier !== undefined) return { response: headersOf(responseHeaderModifier) };
  if (urlRewrite !== undefined) return { rewrite: rewriteOf(urlRewrite) };
  if (requestRedirect === undefined) return {};
  const { scheme, port, statusCode: status = REDIRECT_STATUS } = requestRedirect;
  const to = { status, ...(scheme === undefined ? {} : { scheme }), ...(port === undefined ? {} : { port }) };
  return { redirect: { ...rewriteOf(requestRedirect), ...to } };
}
const headersOf = ({ set, add, remove = [] }: HeaderFilter): HeaderChanges => ({
  set: fieldsOf(set),
  add: fieldsOf(add),
  remove: remove.map((name) => name.toLowerCase()),
});
const rewriteOf = ({ hostname, path }: { readonly hostname?: string; readonly path?: PathModifier }): Rewrite => ({
  ...(hostname === undefined ? {} : { host: hostname }),
  ...(path === undefined ? {} : { path: pathOf(path) }),
});
const pathOf = ({ type, replaceFullPath, replacePrefixMatch }: PathModifier): NonNullable<Rewrite["path"]> =>
  type === "ReplaceFullPath" ? { kind: "whole", value: encoded(replaceFullPath) } : { kind: "prefix", value: encoded(replacePrefixMatch) };
/** As a URL writes it. */
const encoded = (path = "/"): string =>
  path.replace(/\p{Surrogate}/gu, "\ufffd").replace(/[^\x21-\x7e]/gu, (character) => encodeURIComponent(character));
