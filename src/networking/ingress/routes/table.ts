import type { Target } from "./target.ts";

/** A port of a service, by number or name. */
export interface RouteBackend {
  readonly namespace: string;
  readonly service: string;
  readonly port: number | string;
}
/** Names in lower case for headers; values are compared as they are. */
export interface Field {
  readonly name: string;
  readonly value: string;
}
export interface HeaderChanges {
  readonly set?: readonly Field[];
  readonly add?: readonly Field[];
  readonly remove?: readonly string[];
}
/** Another host or path than the client's. */
export interface Rewrite {
  readonly host?: string;
  /** `prefix`: what the route's path is replaced by; `whole`: everything. */
  readonly path?: { readonly kind: "prefix" | "whole"; readonly value: string };
}
export interface Redirect extends Rewrite {
  readonly status: number;
  readonly scheme?: string;
  readonly port?: number;
}
/** Gets copies of requests, whose answers are thrown away. */
export interface Mirror {
  readonly backend: RouteBackend;
  /** Part of the requests, up to 1. */
  readonly part: number;
}
export interface Changes {
  readonly request?: HeaderChanges;
  readonly response?: HeaderChanges;
  readonly rewrite?: Rewrite;
  readonly redirect?: Redirect;
  readonly mirrors?: readonly Mirror[];
}
/** One of several backends, which gets requests by its weight. */
export interface Share {
  readonly weight: number;
  /** undefined: what was named is not there, or not allowed. */
  readonly backend: RouteBackend | undefined;
  readonly changes?: Changes;
}
export interface Route {
  /** "": every host; `*.example.com`: one label more; `**.example.com`: one or more. */
  readonly host: string;
  readonly path: string;
  readonly isExact: boolean;
  readonly method?: string;
  readonly headers?: readonly Field[];
  readonly query?: readonly Field[];
  readonly changes?: Changes;
  /** From the request to the end of its answer. */
  readonly timeoutMs?: number | undefined;
  readonly shares: readonly Share[];
}
/** What routes are chosen by. */
export interface Asked {
  readonly target: Pick<Target, "host" | "path" | "query">;
  readonly method: string;
  readonly headers: Readonly<Record<string, string | readonly string[] | undefined>>;
}
/** Routes by host, each list in the order in which it is tried. */
export type RouteTable = ReadonlyMap<string, readonly Route[]>;

/** If several routes match the same requests, the first in `routes` counts. */
export function routeTable(routes: readonly Route[]): RouteTable {
  const table = new Map<string, Route[]>();
  for (const route of routes) {
    const those = table.get(route.host);
    if (those === undefined) table.set(route.host, [route]);
    else those.push(route);
  }
  for (const those of table.values()) those.sort(byPrecision);
  return table;
}
/** Exact paths, then long ones; then those that ask for more. Sources: Ingress, and HTTPRouteRule of the Gateway API. */
const byPrecision = (a: Route, b: Route): number =>
  Number(b.isExact) - Number(a.isExact) ||
  b.path.length - a.path.length ||
  Number(b.method !== undefined) - Number(a.method !== undefined) ||
  (b.headers?.length ?? 0) - (a.headers?.length ?? 0) ||
  (b.query?.length ?? 0) - (a.query?.length ?? 0);

/** Whole hosts come before wildcards, long ones before short ones, and both before routes for every host. */
export function findRoute(table: RouteTable, asked: Asked): Route | undefined {
  for (const host of patternsOf(asked.target.host)) {
    const route = table.get(host)?.find((one) => fits(one, asked));
    if (route !== undefined) return route;
  }
  return undefined;
}
/** Every pattern that a host fits, the most precise one first. */
export function patternsOf(host: string): readonly string[] {
  const patterns = [host];
  for (let dot = host.indexOf("."); dot !== -1; dot = host.indexOf(".", dot + 1)) {
    if (patterns.length === 1) patterns.push(`*${host.slice(dot)}`);
    patterns.push(`**${host.slice(dot)}`);
  }
  if (host !== "") patterns.push("");
  return patterns;
}
function fits({ path, isExact, method, headers = [], query = [] }: Route, asked: Asked): boolean {
  if (!(isExact ? asked.target.path === path : isBelow(asked.target.path, path))) return false;
  if (method !== undefined && method !== asked.method) return false;
  if (!headers.every(({ name, value }) => [asked.headers[name]].flat().join(", ") === value)) return false;
  if (query.length === 0) return true;
  const given = new URLSearchParams(asked.target.query);
  return query.every(({ name, value }) => given.get(name) === value);
}
/** A prefix is one of whole elements: /a is not one of /ab. */
export function isBelow(path: string, prefix: string): boolean {
  return prefix.endsWith("/") ? `${path}/`.startsWith(prefix) : path === prefix || path.startsWith(`${prefix}/`);
}
