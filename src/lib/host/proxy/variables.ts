import { networkInterfaces } from "node:os";
import { contains, formatIp, type Ip, parseCidr, parseIp, unmappedBytes } from "../../base/ip/index.ts";

// Interprets the environment variables HTTP_PROXY, HTTPS_PROXY and NO_PROXY, mostly as Go's net/http does.

export type Environment = Readonly<Record<string, string | undefined>>;

/** The first variable that is set wins, as in Go. Go's gRPC uses the HTTPS proxy for plaintext too, and grpc-js has its own variable. */
const PROXY_VARIABLES = {
  http: ["HTTP_PROXY", "http_proxy"],
  https: ["HTTPS_PROXY", "https_proxy"],
  grpc: ["grpc_proxy", "HTTPS_PROXY", "https_proxy"],
} as const;
export type Protocol = keyof typeof PROXY_VARIABLES;

export interface Server {
  readonly protocol: Protocol;
  readonly host: string;
  readonly port: number;
}

/** Returns the name of the variable that sets the proxy for a protocol. */
const proxyVariable = (protocol: Protocol, env: Environment): string | undefined => PROXY_VARIABLES[protocol].find((name) => env[name]);

/** Returns the name of the variable that lists the hosts which bypass the proxy. */
const noProxyVariable = (protocol: Protocol, env: Environment): string =>
  [...(protocol === "grpc" ? ["no_grpc_proxy"] : []), "NO_PROXY", "no_proxy"].find((name) => env[name]) ?? "NO_PROXY";

/** Explains a failed connection through a proxy. It leaves out the proxy's URL, which may contain a password. */
export const proxyAdvice = ({ protocol, host }: Server, env: Environment): string =>
  `${proxyVariable(protocol, env)} sends this connection through a proxy; to connect directly, add ${host} to ${noProxyVariable(protocol, env)}`;

/** Returns the URL of the proxy that is configured for a protocol, ignoring NO_PROXY. */
export function configuredProxy(protocol: Protocol, env: Environment): string | undefined {
  const proxy = PROXY_VARIABLES[protocol].map((name) => env[name]).find(Boolean);
  return proxy === undefined || proxy.includes("://") ? proxy : `http://${proxy}`;
}

/** Returns the URL of the proxy to use for a server, or undefined for a direct connection. */
export function proxyFor({ protocol, host, port }: Server, env: Environment): string | undefined {
  const proxy = configuredProxy(protocol, env);
  if (proxy === undefined) return undefined;
  const name = host.toLowerCase();
  const noProxyList = env[noProxyVariable(protocol, env)] ?? "";
  return isThisMachine(name) || matchesNoProxy(name, port, noProxyList) ? undefined : proxy;
}

/** Returns the variables that make other programs, such as kubectl, curl and gRPC libraries, bypass the proxy for these hosts. */
export function buildNoProxyVariables(hosts: readonly string[], env: Environment): Environment {
  if (!Object.values(PROXY_VARIABLES).some((names) => names.some((name) => env[name]))) return {};
  const { NO_PROXY, no_proxy, no_grpc_proxy } = env;
  const withHosts = (list: string | undefined): string => [...new Set([list ?? "", ...hosts])].filter(Boolean).join(",");
  // curl understands the asterisk only if it stands alone, and grpc-js does not understand it at all.
  const withHostsUnlessWildcard = (list: string | undefined): string => (list === "*" ? list : withHosts(list));
  return {
    NO_PROXY: withHostsUnlessWildcard(NO_PROXY || no_proxy),
    no_proxy: withHostsUnlessWildcard(no_proxy || NO_PROXY),
    no_grpc_proxy: withHosts(no_grpc_proxy || no_proxy || NO_PROXY),
  };
}

const LOOPBACK = [parseCidr("127.0.0.0/8"), parseCidr("::1/128")];
/**
 * Go bypasses the proxy only for loopback. This also covers the machine's other addresses, because a proxy may have no
 * route back to them.
 */
function isThisMachine(host: string): boolean {
  const ip = parseIp(host);
  if (ip === undefined) return /(^|\.)localhost\.?$/.test(host);
  if (unmappedBytes(ip).every((byte) => byte === 0) || LOOPBACK.some((range) => range !== undefined && contains(range, ip))) return true;
  return ownAddresses().some((localAddress) => formatIp(unmappedBytes(localAddress)) === formatIp(unmappedBytes(ip)));
}

function ownAddresses(): readonly Ip[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.flatMap(({ address }) => parseIp(address) ?? []));
  } catch {
    // Some sandboxes refuse to list interfaces.
    return [];
  }
}

function matchesNoProxy(host: string, port: number, list: string): boolean {
  const ip = parseIp(host);
  return list
    .toLowerCase()
    .split(",")
    .map((entry) => entry.trim())
    .some((entry) => {
      if (entry === "" || entry === "*") return entry === "*";
      const range = parseCidr(entry);
      if (range !== undefined) return ip !== undefined && contains(range, ip);
      const { name, entryPort } = splitHostPort(entry);
      if (entryPort !== undefined && Number(entryPort) !== port) return false;
      // ".example.com" and "*.example.com" match only subdomains. "example.com" matches both that host and its subdomains.
      const pattern = name.startsWith("*") ? name.slice(1) : name;
      return pattern.startsWith(".") ? host.endsWith(pattern) : host === pattern || (ip === undefined && host.endsWith(`.${pattern}`));
    });
}

/** Accepts `host`, `host:port`, `[address]:port`, or a bare IPv6 address. */
function splitHostPort(entry: string): { readonly name: string; readonly entryPort?: string | undefined } {
  if (entry.startsWith("[")) {
    const end = entry.indexOf("]");
    return { name: entry.slice(1, end), entryPort: entry.slice(end + 2) || undefined };
  }
  const [name = "", entryPort, ...more] = entry.split(":");
  return more.length > 0 ? { name: entry } : { name, entryPort };
}
