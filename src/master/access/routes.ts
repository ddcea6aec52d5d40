import type { Caller } from "./callers.js";

// This table defines the authorization of the paths that Trimast adds to the Kubernetes API: its diagnostic endpoints
// and its image registry.

/** A permission that applies in all namespaces. */
interface Permission {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
}

/** A group of paths with the same access rules. A request must first be authorized for its non-resource URL. */
export interface Route {
  readonly methods: readonly string[];
  /** A path that ends with `*` is a prefix. */
  readonly paths: readonly string[];
  readonly purpose: string;
  /** The RBAC permissions that the caller needs in addition, because they give equivalent access in Kubernetes. */
  readonly requiredPermissions: readonly Permission[];
  /** Alternatively, an RBAC rule that explicitly lists a URL with this prefix (not just "*") grants access. */
  readonly orRuleFor?: string;
  /** Alternatively, membership in this group grants access. */
  readonly orGroup?: string;
  /** The kinds of caller that get access as a result. This is for documentation and tests. */
  readonly allowedCallers: readonly Caller[];
}

const onAllResources = (verb: string): Permission => ({ verb, group: "*", resource: "*" });
const onCoreResource = (verb: string, resource: string): Permission => ({ verb, group: "", resource });
const TRIMAST_PREFIX = "/trimast/";
const REGISTRY_PREFIX = "/v2";
// "wildcard URLs" is a user with an RBAC rule for all non-resource URLs, and "named URLs" is one whose rule lists these
// paths. A "former master" was removed from the cluster, but still has the cluster's keys.
const CALLERS_WITH_ANY_URL_RULE: readonly Caller[] = ["wildcard URLs", "named URLs", "former master"];
const CALLERS_WITH_EXPLICIT_URL_RULE: readonly Caller[] = ["named URLs", "former master"];

export const ROUTES: readonly Route[] = [
  {
    methods: ["GET"],
    paths: ["/trimast/about", "/trimast/quorum", "/trimast/store"],
    purpose: "Settings, health and sizes",
    requiredPermissions: [],
    allowedCallers: CALLERS_WITH_ANY_URL_RULE,
  },
  {
    methods: ["POST"],
    paths: ["/trimast/pulse"],
    purpose: "Times a write that changes nothing",
    requiredPermissions: [],
    allowedCallers: CALLERS_WITH_ANY_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/requests", "/trimast/clients", "/trimast/recorded"],
    purpose: "Other users' requests, with objects' names and error messages",
    requiredPermissions: [onAllResources("list")],
    orRuleFor: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/why"],
    purpose: "Why a pod fits a node or not",
    requiredPermissions: [onCoreResource("list", "pods"), onCoreResource("list", "nodes")],
    orRuleFor: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/key"],
    purpose: "Any stored value, including Secrets",
    requiredPermissions: [onAllResources("get")],
    allowedCallers: ["former master"],
  },
  {
    methods: ["GET"],
    paths: ["/trimast/keys", "/trimast/history", "/trimast/leases"],
    purpose: "All keys and their changes",
    requiredPermissions: [onAllResources("list")],
    allowedCallers: ["former master"],
  },
  {
    methods: ["POST"],
    // These paths inject faults for testing.
    paths: ["/trimast/masters/*", "/trimast/nodes/*"],
    purpose: "Faults of masters, nodes and clients",
    requiredPermissions: [onAllResources("*")],
    orRuleFor: TRIMAST_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
  {
    methods: ["POST"],
    // The last part of a master's join token is an HMAC that only an existing master can compute.
    paths: ["/trimast/v1/join"],
    purpose: "Joins a machine, with a join token only; a master also needs the token's last part",
    requiredPermissions: [],
    allowedCallers: ["worker's token"],
  },
  {
    methods: ["GET", "HEAD"],
    paths: ["/v2", "/v2/*"],
    purpose: "Pulls images",
    requiredPermissions: [onCoreResource("create", "pods")],
    orRuleFor: REGISTRY_PREFIX,
    orGroup: "system:nodes",
    allowedCallers: [...CALLERS_WITH_EXPLICIT_URL_RULE, "node"],
  },
  {
    methods: ["POST", "PUT", "PATCH", "DELETE"],
    paths: ["/v2/*"],
    purpose: "Pushes and deletes images, which any pod may run",
    requiredPermissions: [onCoreResource("patch", "pods")],
    orRuleFor: REGISTRY_PREFIX,
    allowedCallers: CALLERS_WITH_EXPLICIT_URL_RULE,
  },
];

const matches = (pattern: string, path: string): boolean =>
  pattern.endsWith("*") ? path.startsWith(pattern.slice(0, -1)) : path === pattern;
export const findRoute = (method: string, path: string): Route | undefined =>
  ROUTES.find(({ methods, paths }) => methods.includes(method) && paths.some((pattern) => matches(pattern, path)));
