import { type ApiResponse, type RequestInfo, textResponse } from "./chain/index.ts";
import type { PathHandler } from "./server.ts";

/** The facts that health checks use. */
export interface HealthFacts {
  /** The cache is filled and the cluster's own objects are there. */
  isReady(): boolean;
  /** The server is about to stop. */
  isStopping(): boolean;
  /** Returns whether the store member in this process knows that it cannot serve. */
  readonly isSick?: (() => boolean) | undefined;
  /** Returns whether that member was slow recently. */
  readonly isSlow?: (() => boolean) | undefined;
  /** The store answers, and in time. */
  storeAnswers(): Promise<boolean>;
  /** The KMS plugins are well. Absent: there are none. */
  readonly keysAreThere?: (() => Promise<boolean>) | undefined;
}
type Check = (facts: HealthFacts) => boolean | Promise<boolean>;
interface Named {
  readonly name: string;
  readonly check: Check;
}

const always: Check = () => true;
const ready: Check = (facts) => facts.isReady();
const store: Check = (facts) => facts.storeAnswers();

/** Kubernetes' post-start hooks. Here all of them are complete once the server is ready. */
const HOOKS = [
  "start-apiserver-admission-initializer",
  "generic-apiserver-start-informers",
  "priority-and-fairness-config-consumer",
  "priority-and-fairness-filter",
  "storage-object-count-tracker-hook",
  "start-apiextensions-informers",
  "start-apiextensions-controllers",
  "crd-informer-synced",
  "start-system-namespaces-controller",
  "peer-endpoint-reconciler-controller",
  "start-cluster-authentication-info-controller",
  "start-kube-apiserver-identity-lease-controller",
  "start-kube-apiserver-identity-lease-garbage-collector",
  "storage-readiness",
  "start-legacy-token-tracking-controller",
  "start-service-ip-repair-controllers",
  "rbac/bootstrap-roles",
  "scheduling/bootstrap-system-priority-classes",
  "priority-and-fairness-config-producer",
  "bootstrap-controller",
  "start-kubernetes-service-cidr-controller",
  "aggregator-reload-proxy-client-cert",
  "start-kube-aggregator-informers",
  "apiservice-status-local-available-controller",
  "apiservice-status-remote-available-controller",
  "apiservice-registration-controller",
  "apiservice-discovery-controller",
  "kube-apiserver-autoregistration",
] as const;
const LAST_HOOKS = ["apiservice-openapi-controller", "apiservice-openapiv3-controller"] as const;
const hook = (name: string): Named => ({ name: `poststarthook/${name}`, check: ready });
const STARTED: readonly Named[] = [...HOOKS.map(hook), { name: "autoregister-completion", check: ready }, ...LAST_HOOKS.map(hook)];
const healthyStore: Check = (facts) => facts.isSick?.() !== true && facts.storeAnswers();
const FIRST: readonly Named[] = [
  { name: "ping", check: always },
  { name: "log", check: always },
];
const ALIVE: readonly Named[] = [
  ...FIRST,
  { name: "loopback-serving-certificate", check: always },
  { name: "etcd", check: store },
  ...STARTED,
];
/** The checks of each root, in the order in which they are printed. */
export const HEALTH_CHECKS: Readonly<Record<"healthz" | "livez" | "readyz", readonly Named[]>> = {
  healthz: ALIVE,
  livez: ALIVE,
  readyz: [
    ...FIRST,
    // A server whose store is sick or has no quorum is not ready, so that clients use others.
    { name: "etcd", check: healthyStore },
    { name: "etcd-readiness", check: healthyStore },
    { name: "informer-sync", check: ready },
    ...STARTED,
    { name: "shutdown", check: (facts) => !facts.isStopping() },
  ],
};
type Root = keyof typeof HEALTH_CHECKS;
/** With a check of the KMS plugins, where there are some. A server whose plugins are away is alive: to start it again would not help. */
export function healthChecks(root: Root, { keysAreThere }: HealthFacts): readonly Named[] {
  const checks = HEALTH_CHECKS[root];
  if (keysAreThere === undefined || root === "livez") return checks;
  const at = checks.findIndex(({ name }) => name === (root === "healthz" ? "etcd" : "etcd-readiness")) + 1;
  return [...checks.slice(0, at), { name: "kms-providers", check: keysAreThere }, ...checks.slice(at)];
}
const isRoot = (name: string | undefined): name is Root => name !== undefined && Object.hasOwn(HEALTH_CHECKS, name);
/** Probes are answered before the server is ready, because that is what they check. */
export const isHealthPath = (path: string): boolean => isRoot(path.slice(1).split("/")[0]);

/** /livez, /readyz?verbose, /healthz/etcd: "ok", or what is wrong. */
export function healthPaths(facts: HealthFacts): PathHandler {
  return async (_request, info) => {
    const [root, ...rest] = info.path.slice(1).split("/");
    if (!isRoot(root)) return undefined;
    const name = rest.join("/");
    // A sick master adds this parameter, so that it does not leave its clients to one that is nearly as slow.
    if (info.query.has("unlessSlow") && facts.isSlow?.()) return failed("the store was slow recently");
    if (name === "") return health(root, facts, info);
    const one = healthChecks(root, facts).find((c) => c.name === name);
    if (!one) return textResponse(404, "404 page not found\n");
    return (await one.check(facts)) ? ok("ok") : failed(`internal server error: ${name} is not ready`);
  };
}
const NOSNIFF = new Map([["x-content-type-options", "nosniff"]]);
const ok = (text: string): ApiResponse => textResponse(200, text, NOSNIFF);
const failed = (text: string): ApiResponse => textResponse(500, `${text}\n`, NOSNIFF);

async function health(root: Root, facts: HealthFacts, info: RequestInfo): Promise<ApiResponse> {
  const excluded = new Set(info.query.getAll("exclude"));
  const lines: string[] = [];
  // Checks that share a function run it once. Otherwise an unresponsive store would cost one timeout for each.
  const outcomes = new Map<Check, boolean>();
  let good = true;
  for (const { name, check } of healthChecks(root, facts)) {
    if (excluded.delete(name)) {
      lines.push(`[+]${name} excluded: ok`);
      continue;
    }
    const passed = outcomes.get(check) ?? (await check(facts));
    outcomes.set(check, passed);
    good &&= passed;
    lines.push(passed ? `[+]${name} ok` : `[-]${name} failed: reason withheld`);
  }
  if (excluded.size > 0) {
    const names = [...excluded].sort().map((n) => JSON.stringify(n));
    lines.push(`warn: some health checks cannot be excluded: no matches for ${names.join(",")}`);
  }
  if (!good) return failed(`${lines.join("\n")}\n${root} check failed`);
  return ok(info.query.has("verbose") ? `${lines.join("\n")}\n${root} check passed\n` : "ok");
}
