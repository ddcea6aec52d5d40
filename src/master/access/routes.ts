import type { Caller } from "./callers.js";

/** A permission that applies in all namespaces. */
interface Right {
  readonly verb: string;
  readonly group: string;
  readonly resource: string;
}

/** Describes API paths that Kubernetes does not have. A request must first be authorized for its URL. */
export interface Route {
  readonly methods: readonly string[];
  /** A path that ends with `*` is a prefix. */
  readonly paths: readonly string[];
  readonly purpose: string;
  /** The permissions that give equivalent access in Kubernetes. */
  readonly needs: readonly Right[];
  /** An authorization rule for the URL with this prefix is accepted instead of `needs`. */
  readonly orRuleFor?: string;
  /** Membership in this group is also accepted instead of `needs`. */
  readonly orGroup?: string;
  readonly admits: readonly Caller[];
}

const onAll = (verb: string): Right => ({ verb, group: "*", resource: "*" });
const onCore = (verb: string, resource: string): Right => ({ verb, group: "", resource });
const OWN = "/trimast/";
const IMAGES = "/v2";
const BY_URL: readonly Caller[] = ["wildcard URLs", "named URLs", "former master"];
const BY_NAME: readonly Caller[] = ["named URLs", "former master"];

export const ROUTES: readonly Route[] = [
  {
    methods: ["GET"],
    paths: ["/trimast/about", "/trimast/quorum", "/trimast/store"],
    purpose: "Settings, health and sizes",
    needs: [],
    admits: BY_URL,
  },
  { methods: ["POST"], paths: ["/trimast/pulse"], purpose: "Times a write that changes nothing", needs: [], admits: BY_URL },
  {
    methods: ["GET"],
    paths: ["/trimast/requests", "/trimast/clients", "/trimast/recorded"],
    purpose: "Other users' requests, with objects' names and error messages",
    needs: [onAll("list")],
    orRuleFor: OWN,
    admits: BY_NAME,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/why"],
    purpose: "Why a pod fits a node or not",
    needs: [onCore("list", "pods"), onCore("list", "nodes")],
    orRuleFor: OWN,
    admits: BY_NAME,
  },
  {
    methods: ["GET"],
    paths: ["/trimast/key"],
    purpose: "Any stored value, including Secrets",
    needs: [onAll("get")],
    admits: ["former master"],
  },
  {
    methods: ["GET"],
    paths: ["/trimast/keys", "/trimast/history", "/trimast/leases"],
    purpose: "All keys and their changes",
    needs: [onAll("list")],
    admits: ["former master"],
  },
  {
    methods: ["POST"],
    paths: ["/trimast/masters/*", "/trimast/nodes/*"],
    purpose: "Faults of masters, nodes and clients",
    needs: [onAll("*")],
    orRuleFor: OWN,
    admits: BY_NAME,
  },
  {
    methods: ["POST"],
    paths: ["/trimast/v1/join"],
    purpose: "Joins a machine, with a join token only; a master also needs the token's last part",
    needs: [],
    admits: ["worker's token"],
  },
  {
    methods: ["GET", "HEAD"],
    paths: ["/v2", "/v2/*"],
    purpose: "Pulls images",
    needs: [onCore("create", "pods")],
    orRuleFor: IMAGES,
    orGroup: "system:nodes",
    admits: [...BY_NAME, "node"],
  },
  {
    methods: ["POST", "PUT", "PATCH", "DELETE"],
    paths: ["/v2/*"],
    purpose: "Pushes and deletes images, which any pod may run",
    needs: [onCore("patch", "pods")],
    orRuleFor: IMAGES,
    admits: BY_NAME,
  },
];

const matches = (pattern: string, path: string): boolean =>
  pattern.endsWith("*") ? path.startsWith(pattern.slice(0, -1)) : path === pattern;
export const findRoute = (method: string, path: string): Route | undefined =>
  ROUTES.find(({ methods, paths }) => methods.includes(method) && paths.some((pattern) => matches(pattern, path)));
