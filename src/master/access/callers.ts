/**
 * The kinds of caller in the access matrix, each with its description. The tables in listeners.ts and routes.ts list
 * which callers each port and route admits, and the documentation and tests are derived from them. The admin credential
 * is not listed, because it has access to everything. A "master" is a control-plane machine.
 */
export const CALLERS = {
  anonymous: "On another machine, without credentials",
  "local user": "Another user of the machine, without credentials",
  viewer: "A local user with the ClusterRole `view`",
  "wildcard URLs": 'A local user with all verbs on `nonResourceURLs: ["*"]`',
  "named URLs": "A local user with all verbs on `/trimast/*`, `/v2` and `/v2/*`",
  "namespace admin": "A local user with the ClusterRole `admin` in one namespace",
  "worker's token": "On another machine, with a token of `token create --worker`",
  node: "A worker, with its certificate",
  // "The same" refers to the entry above.
  "removed node": "The same after `trimast remove`",
  "former master": "A master after `trimast remove`, with the cluster's keys",
  // That command replaces the cluster's CAs, so the keys of a former master stop working.
  "locked-out master": "The same after `trimast rotate authority`",
} as const;
export type Caller = keyof typeof CALLERS;

export const ALL_CALLERS = Object.keys(CALLERS) as readonly Caller[];
export const AUTHENTICATED_LOCAL_CALLERS: readonly Caller[] = ["viewer", "wildcard URLs", "named URLs", "namespace admin"];
export const LOCAL_CALLERS: readonly Caller[] = ["local user", ...AUTHENTICATED_LOCAL_CALLERS];
