import type { IncomingRequest } from "../../../lib/http/types.ts";
import type { Caller } from "./types.ts";

const AUTHENTICATED = "system:authenticated";

/** An apiserver that forwards requests, and is trusted to name their user in headers. */
export interface FrontProxy {
  /** Holds the `authorityId` of each of the proxy's CAs. */
  readonly authorities: ReadonlySet<string>;
  /** Common names of its certificates; none: any. */
  readonly allowedNames: readonly string[];
  /** The first header present of each kind counts. Lower case. */
  readonly userHeaders: readonly string[];
  readonly uidHeaders: readonly string[];
  readonly groupHeaders: readonly string[];
  readonly extraPrefixes: readonly string[];
}

/** The user of the connection's certificate, or the one that a front proxy names. */
export function callerByCertificate(request: IncomingRequest, nowMs: number, proxy: FrontProxy | undefined): Caller | undefined {
  const { certificate } = request;
  if (certificate === undefined || !certificate.isTrusted) return undefined;
  if (!(certificate.fromMs <= nowMs && nowMs <= certificate.untilMs)) return undefined;
  const { commonName: name, organizations, authorities = [] } = certificate;
  // This CA only signs proxies' certificates, so they identify no user.
  if (proxy !== undefined && authorities.some((id) => proxy.authorities.has(id)))
    return proxy.allowedNames.length === 0 || proxy.allowedNames.includes(name) ? callerByHeaders(request, proxy) : undefined;
  return name === "" ? undefined : { name, uid: "", groups: withAuthenticated(organizations), extra: {} };
}
const withAuthenticated = (groups: readonly string[]): readonly string[] =>
  groups.includes(AUTHENTICATED) ? groups : [...groups, AUTHENTICATED];

function callerByHeaders(request: IncomingRequest, proxy: FrontProxy): Caller | undefined {
  const headers = valuesByName(request.raw?.headers ?? []);
  const valuesOf = (names: readonly string[]): readonly string[] => {
    const first = names.find((name) => headers.has(name));
    return first === undefined ? [] : (headers.get(first) ?? []);
  };
  const [name] = valuesOf(proxy.userHeaders);
  if (name === undefined || name === "") return undefined;
  const extra: Record<string, readonly string[]> = Object.create(null);
  for (const [header, values] of headers) {
    const prefix = proxy.extraPrefixes.find((p) => header.startsWith(p));
    if (prefix !== undefined) extra[unescaped(header.slice(prefix.length))] = values;
  }
  return { name, uid: valuesOf(proxy.uidHeaders)[0] ?? "", groups: valuesOf(proxy.groupHeaders), extra };
}
/** Each value of a repeated header for itself: groups may contain commas. */
function valuesByName(headers: readonly string[]): ReadonlyMap<string, readonly string[]> {
  const values = new Map<string, string[]>();
  for (let i = 0; i + 1 < headers.length; i += 2) {
    const name = (headers[i] as string).toLowerCase();
    const list = values.get(name);
    const value = textOf(headers[i + 1] as string);
    if (list === undefined) values.set(name, [value]);
    else list.push(value);
  }
  return values;
}
/** Node decodes header bytes as latin1, but they are UTF-8. */
const textOf = (value: string): string => Buffer.from(value, "latin1").toString("utf8");
function unescaped(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

export const bearerToken = (request: IncomingRequest): string | undefined =>
  /^bearer +(\S+)$/i.exec((request.header("authorization") ?? "").trim())?.[1];
