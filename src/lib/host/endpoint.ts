import { parseHostAndPort } from "../base/index.ts";

/** Where something listens or connects to, parsed from a URL: http and https for a host and port, unix and unixs for a path. */
export type Endpoint =
  | { readonly kind: "tcp"; readonly host: string; readonly port: number; readonly secure: boolean }
  | { readonly kind: "unix"; readonly path: string; readonly secure: boolean };

const SECURE: ReadonlySet<string> = new Set(["https", "unixs"]);

/** The URL must be validated; an invalid one throws. Without a scheme it means plain text. */
export function endpointOf(url: string): Endpoint {
  const match = /^([a-z]+):\/\/(.*)$/.exec(url);
  const scheme = match?.[1] ?? "http";
  const secure = SECURE.has(scheme);
  // As in etcd, the part after the scheme is the socket's file name.
  if (scheme.startsWith("unix")) return { kind: "unix", path: match?.[2] ?? "", secure };
  return { kind: "tcp", ...parseHostAndPort(`http://${match?.[2] ?? url}`), secure };
}

/** The address in the form that net.connect and net.Server.listen accept. */
export const addressOf = (endpoint: Endpoint): { readonly host: string; readonly port: number } | { readonly path: string } =>
  endpoint.kind === "unix" ? { path: endpoint.path } : { host: endpoint.host, port: endpoint.port };

export const isSecure = (url: string): boolean => /^(https|unixs):/.test(url);
export const isUnix = (url: string): boolean => /^unixs?:/.test(url);
