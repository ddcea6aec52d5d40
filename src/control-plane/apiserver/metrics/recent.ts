import { withoutSecretQuery } from "../../../kube/secrets/index.ts";
import type { ApiRequest, RequestInfo } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import { REFUSED_KEPT, SLOW_KEPT, SLOW_MS_MAX_AGE, TIMES_KEPT, VERBS_MAX } from "./limits.ts";

export interface Answered {
  readonly request: ApiRequest;
  readonly info: RequestInfo;
  readonly user: User;
  readonly code: number;
  /** Message of a refusal. */
  readonly why: string;
  readonly tookMs: number;
  readonly auditId: string;
}
export interface RecentRow {
  readonly verb: string;
  readonly resource: string;
  readonly count: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}
export interface RecentRequest {
  readonly atMs: number;
  readonly method: string;
  readonly path: string;
  /** For example "pods/log" or "deployments.apps". It is empty if the path names no resource. */
  readonly resource: string;
  readonly code: number;
  readonly tookMs: number;
  readonly user: string;
  /** Why it was refused. */
  readonly message: string;
}
export interface RecentRequests {
  readonly rows: readonly RecentRow[];
  readonly slowest: readonly RecentRequest[];
  readonly refused: readonly RecentRequest[];
}

interface Row {
  count: number;
  errors: number;
  /** A ring. */
  readonly tookMs: Float64Array;
}

/** What people ask about requests that just were: which, how long, which were refused and why. Metrics are for those of all time. */
export class RecentAnswers {
  readonly #nowMs: () => number;
  readonly #rows = new Map<string, Row>();
  readonly #refused: RecentRequest[] = [];
  #slowest: RecentRequest[] = [];

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  add({ request, info, user, code, why: message, tookMs }: Answered): void {
    const failed = code >= 400;
    this.#count(info, failed, tookMs);
    const isRefused = failed && !(request.method === "GET" && EXPECTED.has(code));
    const isSlow = !isOpenEnded(info) && (this.#slowest.length < SLOW_KEPT || tookMs > (this.#slowest.at(-1) as RecentRequest).tookMs);
    if (!isRefused && !isSlow) return;
    const atMs = this.#nowMs();
    const seen = {
      atMs,
      method: request.method,
      path: withoutSecretQuery(request.url, info),
      resource: nameOf(info),
      code,
      tookMs,
      user: user.name,
      message,
    };
    if (isRefused && this.#refused.push(seen) > REFUSED_KEPT) this.#refused.shift();
    if (!isSlow) return;
    const young = this.#slowest.filter((s) => atMs - s.atMs < SLOW_MS_MAX_AGE);
    this.#slowest = [...young, seen].sort((a, b) => b.tookMs - a.tookMs).slice(0, SLOW_KEPT);
  }

  #count(info: RequestInfo, failed: boolean, tookMs: number): void {
    const key = `${info.verb} ${info.isResource ? nameOf(info) : info.path.split("/")[1]}`;
    let row = this.#rows.get(key);
    if (row === undefined) {
      if (this.#rows.size >= VERBS_MAX) return;
      row = { count: 0, errors: 0, tookMs: new Float64Array(TIMES_KEPT) };
      this.#rows.set(key, row);
    }
    row.tookMs[row.count++ % TIMES_KEPT] = tookMs;
    if (failed) row.errors++;
  }

  read(): RecentRequests {
    const rows = [...this.#rows].map(([key, { count, errors, tookMs }]): RecentRow => {
      const [verb = "", resource = ""] = key.split(" ");
      const times = tookMs.slice(0, Math.min(count, TIMES_KEPT)).sort();
      const at = (share: number): number => times[Math.floor((times.length - 1) * share)] ?? 0;
      return { verb, resource, count, errors, p50Ms: at(0.5), p99Ms: at(0.99) };
    });
    return { rows, slowest: this.#slowest, refused: [...this.#refused].reverse() };
  }
}
const nameOf = ({ group, resource, subresource }: RequestInfo): string =>
  `${resource}${group === "" ? "" : `.${group}`}${subresource === "" ? "" : `/${subresource}`}`;
/** Reads get these codes in the normal course of work: an object is not there, or a history is too old. */
const EXPECTED: ReadonlySet<number> = new Set([404, 410]);
const isOpenEnded = ({ verb, subresource }: RequestInfo): boolean => verb === "watch" || subresource !== "";
