import { SECURITY_SECTIONS } from "./tls.ts";

/** Maps the dotted path of each nested key of etcd's configuration file to its flag. Keys at the top level are named like their flags. */
export const NESTED_KEYS: ReadonlyMap<string, string> = new Map([
  ...Object.entries(SECURITY_SECTIONS).flatMap(([section, keys]) =>
    Object.entries(keys).map(([key, flag]) => [`${section}.${key}`, flag] as const),
  ),
  ["discovery-config.token", "discovery-token"],
  ...["endpoints", "request-timeout", "dial-timeout", "keepalive-time", "keepalive-timeout"].map(
    (key) => [`discovery-config.client.${key}`, `discovery-${key}`] as const,
  ),
  ...["cert", "key", "cacert", "insecure-transport", "insecure-skip-tls-verify"].map(
    (key) => [`discovery-config.client.secure.${key}`, `discovery-${key}`] as const,
  ),
  ["discovery-config.client.auth.username", "discovery-user"],
  ["discovery-config.client.auth.password", "discovery-password"],
  ["socket-options.reuse-port", "socket-reuse-port"],
  ["socket-options.reuse-address", "socket-reuse-address"],
]);

export const keyOfFlag = (flag: string): string => [...NESTED_KEYS].find(([, nested]) => nested === flag)?.[0] ?? flag;

/** These flags restrict access, so their keys take effect even at a place where etcd ignores them. */
export const PROTECTIONS: ReadonlySet<string> = new Set([
  ...["client-cert-auth", "trusted-ca-file", "client-crl-file", "client-cert-allowed-hostname"],
  ...["peer-client-cert-auth", "peer-trusted-ca-file", "peer-crl-file", "peer-cert-allowed-hostname", "peer-cert-allowed-cn"],
  ...["tls-min-version", "cipher-suites", "host-whitelist", "cors"],
]);

/** etcd 3.3 had these names. */
export const FORMER_NAMES: ReadonlyMap<string, string> = new Map([
  ["ca-file", "trusted-ca-file"],
  ["peer-ca-file", "peer-trusted-ca-file"],
]);
