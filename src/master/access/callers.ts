/**
 * Maps the name of each kind of client that might try to access a cluster to its description. The tables in listeners.ts and routes.ts
 * use these names to list the callers of each port and HTTP route. docs/security/access.md and the access tests are derived from those
 * tables. The cluster administrator is not listed, because it has access to everything.
 *
 * A "master" is a control-plane machine, and a "worker" is a machine that runs only a node. A "local user" is an unprivileged operating
 * system user on a master, who can therefore reach its loopback ports.
 */
export const CALLERS = {
  anonymous: "On another machine, without credentials",
  "local user": "Another user of the machine, without credentials",
  viewer: "A local user with the ClusterRole `view`",
  // The next two callers are named after the non-resource URLs in their RBAC rule, which are either a wildcard or explicit paths.
  // `/trimast/*` serves Trimast's own endpoints, and `/v2` is its built-in image registry.
  "wildcard URLs": 'A local user with all verbs on `nonResourceURLs: ["*"]`',
  "named URLs": "A local user with all verbs on `/trimast/*`, `/v2` and `/v2/*`",
  "namespace admin": "A local user with the ClusterRole `admin` in one namespace",
  "worker's token": "On another machine, with a token of `token create --worker`",
  node: "A worker, with its certificate",
  "removed node": "A worker after `trimast remove`, with its old certificate",
  "former master": "A master after `trimast remove`, with the cluster's keys",
  // `trimast rotate authority` replaces the cluster's CAs, so the keys of a former master stop working.
  "locked-out master": "A former master after `trimast rotate authority`, with the cluster's old keys",
} as const;
export type Caller = keyof typeof CALLERS;

export const ALL_CALLERS = Object.keys(CALLERS) as readonly Caller[];
export const AUTHENTICATED_LOCAL_CALLERS: readonly Caller[] = ["viewer", "wildcard URLs", "named URLs", "namespace admin"];
export const LOCAL_CALLERS: readonly Caller[] = ["local user", ...AUTHENTICATED_LOCAL_CALLERS];
