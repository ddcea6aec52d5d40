import {
  type Changes,
  findRoute,
  type HeaderChanges,
  type Redirect,
  type Rewrite,
  type Route,
  type RouteBackend,
  type RouteTable,
} from "./table.ts";
import type { Target } from "./target.ts";

/** A request, with all that decides what becomes of it. */
export interface Request {
  readonly method: string;
  readonly target: Target;
  readonly headers: Headers;
  readonly isSecure: boolean;
}
export interface Circumstances {
  /** At which the request came. */
  readonly port: number;
  /** A number from 0 up to, but not, 1. Backends share requests by it. */
  draw(): number;
}
type Headers = Readonly<Record<string, string | readonly string[] | undefined>>;
export type Decision =
  | { readonly kind: "unknown" }
  /** Its route names no backend that could have it. */
  | { readonly kind: "broken" }
  | { readonly kind: "redirect"; readonly status: number; readonly location: string }
  | {
      readonly kind: "forward";
      readonly backend: RouteBackend;
      readonly authority: string;
      /** Without its query. */
      readonly path: string;
      readonly request: readonly HeaderChanges[];
      readonly response: readonly HeaderChanges[];
      readonly mirrors: readonly RouteBackend[];
      readonly timeoutMs: number | undefined;
    };

export function decide(table: RouteTable, request: Request, { port, draw }: Circumstances): Decision {
  const route = findRoute(table, request);
  if (route === undefined) return { kind: "unknown" };
  if (route.changes?.redirect !== undefined) return redirect(route, route.changes.redirect, request, port);
  const share = choose(route, draw());
  if (share?.backend === undefined) return { kind: "broken" };
  if (share.changes?.redirect !== undefined) return redirect(route, share.changes.redirect, request, port);
  if (route.changes === undefined && share.changes === undefined) return unchanged(route, share.backend, request);
  const changes: readonly Changes[] = [route.changes ?? {}, share.changes ?? {}];
  const rewrites = changes.flatMap(({ rewrite }) => (rewrite === undefined ? [] : [rewrite]));
  return {
    kind: "forward",
    backend: share.backend,
    authority: rewrites.findLast(({ host }) => host !== undefined)?.host ?? request.target.authority,
    path: pathAfter(route, rewrites.findLast(({ path }) => path !== undefined) ?? {}, request.target.path),
    request: changes.flatMap((one) => one.request ?? []),
    response: changes.flatMap((one) => one.response ?? []),
    mirrors: changes.flatMap(({ mirrors = [] }) => mirrors.flatMap(({ backend, part }) => (draw() < part ? [backend] : []))),
    timeoutMs: route.timeoutMs,
  };
}

/** What most routes ask for. */
const unchanged = ({ timeoutMs }: Route, backend: RouteBackend, { target }: Request): Decision => {
  const { authority, path } = target;
  return { kind: "forward", backend, authority, path, request: NONE, response: NONE, mirrors: NONE, timeoutMs };
};
const NONE: readonly never[] = [];
function choose({ shares }: Route, chance: number): Route["shares"][number] | undefined {
  let left = chance * shares.reduce((sum, { weight }) => sum + weight, 0);
  return shares.find(({ weight }) => {
    left -= weight;
    return left < 0;
  });
}
function pathAfter(route: Route, { path: rewrite }: Rewrite, path: string): string {
  if (rewrite === undefined) return path;
  if (rewrite.kind === "whole") return rewrite.value;
  const rest = path.slice(route.path.replace(/\/$/, "").length);
  const value = rewrite.value.replace(/\/$/, "");
  return rest === "" && value === "" ? "/" : value + rest;
}

const USUAL_PORTS: Readonly<Record<string, number>> = { http: 80, https: 443 };
/** Source: HTTPRequestRedirectFilter of the Gateway API. */
function redirect(route: Route, to: Redirect, { target, isSecure }: Request, port: number): Decision {
  const scheme = to.scheme ?? (isSecure ? "https" : "http");
  const toPort = to.port ?? (to.scheme === undefined ? port : USUAL_PORTS[to.scheme]);
  const place = `${to.host ?? target.host}${toPort === undefined || toPort === USUAL_PORTS[scheme] ? "" : `:${toPort}`}`;
  return { kind: "redirect", status: to.status, location: `${scheme}://${place}${pathAfter(route, to, target.path)}${target.query}` };
}

/** Framing and connections are this server's: a route that changed them would reach into other requests. */
const KEPT: ReadonlySet<string> = new Set(["connection", "content-length", "host", "te", "trailer", "transfer-encoding", "upgrade"]);

export function changeHeaders<T extends Headers>(headers: T, changes: readonly HeaderChanges[]): T {
  if (changes.length === 0) return headers;
  const result: Record<string, string | readonly string[] | undefined> = { ...headers };
  for (const { set = [], add = [], remove = [] } of changes) {
    for (const { name, value } of set) if (!KEPT.has(name)) result[name] = value;
    for (const { name, value } of add)
      if (!KEPT.has(name)) result[name] = result[name] === undefined ? value : [result[name], value].flat().join(",");
    for (const name of remove) if (!KEPT.has(name)) delete result[name];
  }
  return result as T;
}
