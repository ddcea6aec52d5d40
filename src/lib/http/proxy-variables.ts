import { contains, parseCidr, parseIp } from "../base/ip/index.js";
import { refuseProxy } from "../wire/socket/index.js";
import { type Dial, dialTcp, dialThrough, type Target } from "./connect.js";

type Variables = Readonly<Record<string, string | undefined>>;

/** The proxy that a machine's variables name for a server; undefined: it is asked directly. As Go's programs, and so container engines, read them. */
export function proxyFor({ host, port, tls }: Pick<Target, "host" | "port" | "tls">, variables: Variables): string | undefined {
  const [name, other] = tls === undefined ? ["HTTP_PROXY", "http_proxy"] : ["HTTPS_PROXY", "https_proxy"];
  const proxy = variables[name] || variables[other];
  if (!proxy || isExcepted(host.toLowerCase(), port, variables["NO_PROXY"] || variables["no_proxy"] || "")) return undefined;
  return proxy.includes("://") ? proxy : `http://${proxy}`;
}

const LOOPBACK = [parseCidr("127.0.0.0/8"), parseCidr("::1/128")];
function isExcepted(host: string, port: number, list: string): boolean {
  const ip = parseIp(host);
  if (host === "localhost" || (ip !== undefined && LOOPBACK.some((range) => range !== undefined && contains(range, ip)))) return true;
  return list
    .toLowerCase()
    .split(",")
    .map((entry) => entry.trim())
    .some((entry) => {
      if (entry === "" || entry === "*") return entry === "*";
      const range = parseCidr(entry);
      if (range !== undefined) return ip !== undefined && contains(range, ip);
      const { name, only } = placeOf(entry);
      if (only !== undefined && Number(only) !== port) return false;
      const wanted = name.startsWith("*") ? name.slice(1) : name;
      return wanted.startsWith(".") ? host.endsWith(wanted) : host === wanted || (ip === undefined && host.endsWith(`.${wanted}`));
    });
}

/** `host`, `host:port`, `[address]:port`, or an address with colons of its own. */
function placeOf(entry: string): { readonly name: string; readonly only?: string | undefined } {
  if (entry.startsWith("[")) {
    const end = entry.indexOf("]");
    return { name: entry.slice(1, end), only: entry.slice(end + 2) || undefined };
  }
  const [name = "", only, ...more] = entry.split(":");
  return more.length > 0 ? { name: entry } : { name, only };
}

/** Connects as the variables of this process say. */
export const dialByVariables =
  (variables: Variables = process.env): Dial =>
  (target, signal) => {
    const proxy = proxyFor(target, variables);
    if (proxy === undefined) return dialTcp(target, signal);
    const refusal = refuseProxy(proxy);
    return refusal === undefined ? dialThrough(proxy)(target, signal) : Promise.reject(new Error(refusal));
  };
