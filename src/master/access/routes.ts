import type { Caller } from "./callers.ts";

// This table defines the authorization of the paths that Trimast adds to the Kubernetes API: its diagnostic endpoints and its image
// registry. They are served by each master (control-plane process).
//
// As in Kubernetes, a request must first be authorized for its non-resource URL. That is not enough for paths that expose objects,
// because a rule for `nonResourceURLs: ["*"]` is not meant to grant access to objects. For those paths the caller must also meet one of
// these conditions:
// - It has the RBAC permissions for the objects themselves (`requiredPermissions`).
// - Its RBAC rule names Trimast's URLs explicitly, instead of using "*" (`exemptUrlRulePrefix`).
// - It belongs to an exempt group (`exemptGroup`).

/** A permission that applies in all namespaces. */
interface Permission {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
}

/** A group of paths with the same access rules. */
export interface Route {
  readonly methods: readonly string[];
  /** A path that ends with `*` is a prefix. */
  readonly paths: readonly string[];
  /** The description of these paths in docs/security/access.md. */
  readonly purpose: string;
  /** The RBAC permissions that a user would need to get the same access through the Kubernetes API. The caller needs all of them. */
  readonly requiredPermissions: readonly Permission[];
  /**
   * A URL prefix. The caller does not need `requiredPermissions` if the RBAC rule that allows the request has a URL that begins with
   * this prefix. For example, "/trimast/*" qualifies for the prefix "/trimast/", but "*" does not.
   */
  readonly exemptUrlRulePrefix?: string;
  /** Members of this group do not need `requiredPermissions`. */
  readonly exemptGroup?: string;
  /**
   * For documentation and tests only: the typical kinds of caller, such as "node", that the rules above let in. The list is printed in
   * docs/security/access.md, and tests compare it with the real behavior. Cluster admins may do everything, and are not listed.
   */
  readonly allowedCallers: readonly Caller[];
}

const onAllResources = (verb: string): Permission => ({ verb, group: "*", resource: "*" });
const onCoreResource = (verb: string, resource: string): Permission => ({ verb, group: "", resource });
const TRIMAST_PREFIX = "/trimast/";
const REGISTRY_PREFIX = "/v2";

/** A master that was removed from the cluster still has the CA keys, so it can act as an admin until they are rotated. */
const CALLERS_WITH_CA_KEYS: readonly Caller[] = ["former master"];
const CALLERS_WITH_EXPLICIT_URL_RULE: readonly Caller[] = ["named URLs", ...CALLERS_WITH_CA_KEYS];
const CALLERS_WITH_ANY_URL_RULE: readonly Caller[] = ["wildcard URLs", ...CALLERS_WITH_EXPLICIT_URL_RULE];

export const ROUTES: readonly Route[] = [
  {
    methods: ["GET"],
    paths: ["/trimast/about", "/trimast/quorum", "/trimast/raft", "/trimast/store"],
    purpose: "Settings, health and sizes",
    requiredPermissions: [],
    allowedCallers: CALLERS_WITH_ANY_URL_RULE,
  },
  {
    methods: ["POST"],
    paths: ["/trimast/pulse"],
    purpose: "Measures the latency of a no-op write",
    requiredPermissions: [],
    allowedCallers: CALLERS_WITH_ANY_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/requests", "/trimast/clients", "/trimast/recorded"],
    purpose: "Other users' requests, with objects' names and error messages",
    requiredPermissions: [onAllResources("list")],
    exemptUrlRulePrefix: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/why"],
    purpose: "Explains why a pod does or does not fit a node",
    requiredPermissions: [onCoreResource("list", "pods"), onCoreResource("list", "nodes")],
    exemptUrlRulePrefix: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/key"],
    purpose: "Any stored value, including Secrets",
    requiredPermissions: [onAllResources("get")],
    allowedCallers: CALLERS_WITH_CA_KEYS,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/keys", "/trimast/history", "/trimast/leases"],
    purpose: "All keys and their changes",
    requiredPermissions: [onAllResources("list")],
    allowedCallers: CALLERS_WITH_CA_KEYS,
  },
  {
    methods: ["POST"],
    paths: ["/trimast/masters/*", "/trimast/nodes/*"],
    purpose: "Injects faults into masters, nodes and clients",
    requiredPermissions: [onAllResources("*")],
    exemptUrlRulePrefix: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["POST"],
    // A token for joining as a master is a bootstrap token followed by an HMAC, which only an existing master can compute.
    paths: ["/trimast/v1/join"],
    purpose: "Adds a machine to the cluster. Accepts only join tokens; a new master also needs the HMAC at the end of its token",
    requiredPermissions: [],
    allowedCallers: ["worker's token"],
  },
  {
    methods: ["GET", "HEAD"],
    paths: ["/v2", "/v2/*"],
    purpose: "Pulls images",
    requiredPermissions: [onCoreResource("create", "pods")],
    exemptUrlRulePrefix: REGISTRY_PREFIX,
    exemptGroup: "system:nodes",
    allowedCallers: [...CALLERS_WITH_EXPLICIT_URL_RULE, "node"],
  },
  {
    methods: ["POST", "PUT", "PATCH", "DELETE"],
    paths: ["/v2/*"],
    purpose: "Pushes and deletes images, which can change the code that any pod runs",
    requiredPermissions: [onCoreResource("patch", "pods")],
    exemptUrlRulePrefix: REGISTRY_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
];

const matches = (pattern: string, path: string): boolean =>
  pattern.endsWith("*") ? path.startsWith(pattern.slice(0, -1)) : path === pattern;
export const findRoute = (method: string, path: string): Route | undefined =>
  ROUTES.find(({ methods, paths }) => methods.includes(method) && paths.some((pattern) => matches(pattern, path)));
