import type { RequestListener } from "node:http";
import { EXPOSITION_TYPE, hexId } from "../../lib/base/index.ts";
import { type EtcdApi, EtcdError, rangeRequest } from "../../store/etcd/api/index.ts";
import { CLUSTER_VERSION, ETCD_VERSION, STORAGE_VERSION, type StoreMember } from "../../store/etcd/member/index.ts";
import type { Metrics } from "./metrics.ts";
import { metricsPage } from "./metrics-page.ts";

/** What etcd serves beside gRPC on a client port, as a function: HTTP/1.1 and HTTP/2 servers call the same. */
export interface HttpRequest {
  readonly method: string;
  /** Without its query. */
  readonly path: string;
  /** Without the question mark. */
  readonly query?: string | undefined;
}
export interface HttpResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string>>;
  readonly body: string;
}
export type HandleHttp = (request: HttpRequest) => Promise<HttpResponse>;

export interface Served {
  readonly member: StoreMember;
  readonly api: EtcdApi;
  readonly metrics: Metrics;
  readonly departure?: { readonly hasBegun: boolean };
}
type Route = (at: Served, query: URLSearchParams) => HttpResponse | Promise<HttpResponse>;

const TEXT = "text/plain; charset=utf-8";
const NOSNIFF = { "x-content-type-options": "nosniff" };
const answer = (status: number, body: string, headers: Readonly<Record<string, string>> = {}): HttpResponse => ({
  status,
  headers: { "content-type": TEXT, ...headers },
  body,
});
/** As Go's http.Error: a line of text that no browser may take for something else. */
const failure = (status: number, text: string, headers: Readonly<Record<string, string>> = {}): HttpResponse =>
  answer(status, `${text}\n`, { ...NOSNIFF, ...headers });

const ROUTES: Readonly<Record<string, Route>> = {
  "/health": health,
  "/version": () =>
    answer(200, JSON.stringify({ etcdserver: ETCD_VERSION, etcdcluster: CLUSTER_VERSION, storage: STORAGE_VERSION }), {
      "content-type": "application/json",
    }),
  "/debug/vars": (at) => answer(200, JSON.stringify(variables(at)), { "content-type": "application/json; charset=utf-8" }),
  "/metrics": (at) => answer(200, metricsPage(at), { "content-type": EXPOSITION_TYPE }),
  ...checkRoutes("livez", ["serializable_read"]),
  ...checkRoutes("readyz", ["data_corruption", "serializable_read", "linearizable_read", "non_learner"]),
};

/** For a port without pages. */
export const notFound: HandleHttp = async () => failure(404, "404 page not found");

/** What --listen-metrics-urls serves: numbers and health, no keys. */
export const pagesOnly =
  (handle: HandleHttp): HandleHttp =>
  (request) =>
    /^\/(metrics$|health$|livez|readyz|proxy\/)/.test(request.path) ? handle(request) : notFound(request);

export function handleHttp(at: Served): HandleHttp {
  return async ({ method, path, query }) => {
    const route = Object.hasOwn(ROUTES, path) ? ROUTES[path] : undefined;
    if (route === undefined) return failure(404, "404 page not found");
    if (method !== "GET" && !(method === "HEAD" && path === "/metrics")) return failure(405, "Method Not Allowed", { allow: "GET" });
    const response = await route(at, new URLSearchParams(query ?? ""));
    return method === "HEAD" ? { ...response, body: "" } : response;
  };
}

/** The same for node:http. */
export function httpListener(handle: HandleHttp): RequestListener {
  return (request, response) => {
    const [path = "/", query] = (request.url ?? "/").split("?", 2);
    handle({ method: request.method ?? "GET", path, query }).then(
      ({ status, headers, body }) => response.writeHead(status, { ...headers, "content-length": Buffer.byteLength(body) }).end(body),
      (error: unknown) => {
        if (!response.headersSent) response.writeHead(500, { "content-type": TEXT });
        response.end(`${String(error)}\n`);
      },
    );
  };
}

/** Go's expvar page, with what etcd adds to it. The command line is left out: it may hold passwords. */
function variables({ member }: Served): object {
  const { term, commit, role } = member.raft.status();
  const { rss, heapTotal, heapUsed } = process.memoryUsage();
  return {
    "raft.status": {
      id: hexId(member.id),
      term,
      commit,
      lead: hexId(member.status.leader),
      raftState: role,
      applied: member.state.appliedIndex,
    },
    memstats: { Alloc: heapUsed, Sys: rss, HeapSys: heapTotal, HeapAlloc: heapUsed },
  };
}

// ---------------------------------------------------------------- /health

async function health(at: Served, query: URLSearchParams): Promise<HttpResponse> {
  const reason = await unhealthy(at, query);
  if (reason === "") at.metrics.health.success++;
  else at.metrics.health.failures++;
  const body = JSON.stringify({ health: reason === "" ? "true" : "false", reason });
  return reason === "" ? answer(200, body) : failure(503, body);
}

/** Returns the reason that /health reports, which is empty for a healthy member. */
export async function unhealthy(at: Served, query: URLSearchParams): Promise<string> {
  const { member, api } = at;
  const excluded = new Set(query.getAll("exclude"));
  for (const { alarm } of member.mvcc.alarms()) if (!excluded.has(alarm.toUpperCase())) return `ALARM ${alarm.toUpperCase()}`;
  const serializable = query.get("serializable") === "true";
  if (!serializable && member.status.leader === 0n) return "RAFT NO LEADER";
  const fault = await (serializable ? readFault(api, true) : quorumFault(at));
  return fault === undefined ? "" : `RANGE ERROR:${fault}`;
}

// ---------------------------------------------------------------- /livez, /readyz

/** What is wrong, or undefined. */
type Check = (at: Served) => Promise<string | undefined>;
const CHECKS = {
  data_corruption: async ({ member }) => (member.mvcc.alarms().some((a) => a.alarm === "corrupt") ? "alarm activated: CORRUPT" : undefined),
  serializable_read: ({ api }) => readFault(api, true),
  linearizable_read: quorumFault,
  non_learner: async ({ member }) => (member.isLearner ? "not supported for learner" : undefined),
} as const satisfies Record<string, Check>;
type CheckName = keyof typeof CHECKS;

/** The whole and each check by itself. */
function checkRoutes(type: "livez" | "readyz", names: readonly CheckName[]): Readonly<Record<string, Route>> {
  const routes: Record<string, Route> = {
    [`/${type}`]: (at, query) => {
      const excluded = new Set(query.getAll("exclude"));
      return runChecks(
        at,
        type,
        names.filter((n) => !excluded.has(n)),
        query,
      );
    },
  };
  for (const name of names) routes[`/${type}/${name}`] = (at, query) => runChecks(at, type, [name], query);
  return routes;
}

async function runChecks(at: Served, type: string, names: readonly CheckName[], query: URLSearchParams): Promise<HttpResponse> {
  const faults = await Promise.all(names.map((name) => CHECKS[name](at)));
  const lines = names.map((name, i) => (faults[i] === undefined ? `[+]${name} ok\n` : `[-]${name} failed: ${faults[i]}\n`));
  for (const [i, name] of names.entries()) at.metrics.checked(type, name, faults[i] === undefined ? "success" : "error");
  // Failed checks are always listed, passed ones only with ?verbose.
  if (faults.some((f) => f !== undefined)) return failure(503, lines.join(""));
  return answer(200, `${query.has("verbose") ? lines.join("") : ""}ok\n`, NOSNIFF);
}

/** An unhealthy member reports that without waiting for a read to time out, even to a probe that is already pending. */
function quorumFault({ member: { health }, api, departure }: Served): Promise<string | undefined> {
  if (departure?.hasBegun) return Promise.resolve("the member is stopping");
  const sick = (): string => `the member is sick: ${health.sickness}`;
  if (health.sickness !== undefined) return Promise.resolve(sick());
  return new Promise((resolve) => {
    const watch = health.onChange(() => {
      if (health.sickness !== undefined) resolve(sick());
    });
    void readFault(api, false).then((fault) => {
      watch.stop();
      resolve(fault);
    });
  });
}

async function readFault(api: EtcdApi, serializable: boolean): Promise<string | undefined> {
  try {
    await api.range({}, { ...FIRST_KEY, serializable });
    return undefined;
  } catch (error) {
    // A store that demands credentials is healthy.
    if (error instanceof EtcdError && (error.code === "userEmpty" || error.code === "permissionDenied")) return undefined;
    return error instanceof Error ? error.message : String(error);
  }
}

const FIRST_KEY = rangeRequest({ key: Buffer.from([0]), limit: 1, keysOnly: true });
