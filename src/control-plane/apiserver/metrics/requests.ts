import { CounterVec, type Family, gauge, Histogram, HistogramVec, histograms, type Labels } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, isTrue, type RequestInfo, whenEnded } from "../chain/index.ts";
import type { ResourceTable } from "../resources/index.ts";
import { DURATION_BUCKETS_SECONDS, EXPIRATION_BUCKETS_SECONDS, SERIES_MAX } from "./limits.ts";

type RequestLabels = Readonly<Record<"component" | "group" | "resource" | "scope" | "subresource" | "verb" | "version", string>>;
const keyOf = (l: RequestLabels): string => `${l.verb} ${l.group}/${l.version}/${l.resource}/${l.subresource} ${l.scope}`;

const isStreamed = (verb: string | undefined): boolean => verb === "WATCH" || verb === "CONNECT";
const MUTATING = new Set(["POST", "PUT", "PATCH", "DELETE"]);
const STREAMED = new Set(["proxy", "attach", "exec", "log", "portforward"]);

/** Counts requests as they come and go: one instance for all listeners and the loopback. */
export class RequestMetrics {
  readonly #clock: Clock;
  readonly #table: ResourceTable;
  readonly #total = new CounterVec(SERIES_MAX);
  readonly #durations = new HistogramVec(DURATION_BUCKETS_SECONDS, SERIES_MAX);
  readonly #longRunning = new CounterVec(SERIES_MAX);
  /** Old versions and kinds that were asked for. */
  readonly #deprecated = new Map<string, Labels>();
  readonly #terminations = new CounterVec(SERIES_MAX);
  readonly #certificates = new Histogram(EXPIRATION_BUCKETS_SECONDS);
  readonly #inFlight = { mutating: 0, readOnly: 0 };

  constructor(clock: Clock, table: ResourceTable) {
    this.#clock = clock;
    this.#table = table;
  }

  /** Counts a new request. Pass its response through the returned function. */
  begin(request: ApiRequest, info: RequestInfo): (response: ApiResponse) => ApiResponse {
    const labels = this.#labelsOf(request, info);
    const began = this.#clock.monotonicMs();
    if (request.certificate !== undefined) this.#certificates.observe((request.certificate.untilMs - this.#clock.wallMs()) / 1_000);
    const leave = this.#enter(request, labels);
    const finished = (code: number): void => {
      leave();
      const dryRun = info.query.get("dryRun") === "All" ? "All" : "";
      const key = `${dryRun} ${keyOf(labels)}`;
      this.#total.add(`${code} ${key}`, () => ({ code: String(code), ...labels, dry_run: dryRun }));
      this.#durations.observe(key, () => ({ ...labels, dry_run: dryRun }), (this.#clock.monotonicMs() - began) / 1_000);
    };
    return (response) => {
      if (response.kind === "stream") return whenEnded(response, () => finished(response.code));
      finished(response.code);
      return response;
    };
  }

  /** The server gave this request up to protect itself. */
  terminated(request: ApiRequest, info: RequestInfo, code: number): void {
    const labels = this.#labelsOf(request, info);
    this.#terminations.add(`${code} ${keyOf(labels)}`, () => ({ code: String(code), ...labels }));
  }

  /** Watches and streams are not what in-flight limits are about. */
  #enter(request: ApiRequest, labels: RequestLabels): () => void {
    if (isStreamed(labels.verb)) {
      const count = (by: number): void => this.#longRunning.add(keyOf(labels), () => labels, by);
      count(1);
      return () => count(-1);
    }
    const kind = MUTATING.has(request.method) ? "mutating" : "readOnly";
    this.#inFlight[kind]++;
    return () => this.#inFlight[kind]--;
  }

  /** Labels come only from the tables: otherwise invented paths could create any number of series. */
  #labelsOf(request: ApiRequest, info: RequestInfo): RequestLabels {
    const found = info.isResource ? this.#table.find(info.group, info.version, info.resource) : undefined;
    const row = found?.row;
    if (!row)
      return {
        component: "apiserver",
        group: "",
        resource: "",
        scope: "",
        subresource: pathOf(info),
        verb: knownMethod(request),
        version: "",
      };
    const subresource = row.subresources.some((s) => s.name === info.subresource) ? info.subresource : "";
    if (found?.version.deprecation !== undefined) this.#noteDeprecated(info, subresource);
    return {
      component: "apiserver",
      group: info.group,
      resource: info.resource,
      scope: scopeOf(info),
      subresource,
      verb: verbOf(request, info),
      version: info.version,
    };
  }

  #noteDeprecated({ group, version, resource }: RequestInfo, subresource: string): void {
    const key = `${group}/${version}/${resource}/${subresource}`;
    if (this.#deprecated.has(key) || this.#deprecated.size >= SERIES_MAX) return;
    this.#deprecated.set(key, { group, version, resource, subresource, removed_release: "" });
  }

  families(): readonly Family[] {
    const sli = this.#durations.samples.flatMap(([{ dry_run: dryRun, ...labels }, histogram]) =>
      dryRun !== "" || isStreamed(labels["verb"]) ? [] : [[labels, histogram] as const],
    );
    return [
      gauge("apiserver_current_inflight_requests", "Requests that are being answered now, streams left out.", [
        [{ request_kind: "mutating" }, this.#inFlight.mutating],
        [{ request_kind: "readOnly" }, this.#inFlight.readOnly],
      ]),
      gauge("apiserver_longrunning_requests", "Watches and streams that are open now.", this.#longRunning.samples),
      this.#total.family("apiserver_request_total", "Requests that were answered."),
      this.#terminations.family("apiserver_request_terminations_total", "Number of requests which apiserver terminated in self-defense."),
      this.#durations.family("apiserver_request_duration_seconds", "How long requests took, in seconds; of a watch, how long it was open."),
      histograms(
        "apiserver_request_sli_duration_seconds",
        "How long requests took that are no streams, in seconds. Dry runs are left out.",
        sli,
      ),
      gauge(
        "apiserver_requested_deprecated_apis",
        "1 for a deprecated API that was asked for since the start.",
        [...this.#deprecated.values()].map((labels) => [labels, 1] as const),
      ),
      histograms("apiserver_client_certificate_expiration_seconds", "How long the certificates of requests are still good, in seconds.", [
        [{}, this.#certificates],
      ]),
    ];
  }
}

const METHODS = new Set(["GET", "HEAD", "OPTIONS", "POST", "PUT", "PATCH", "DELETE"]);
const knownMethod = (request: ApiRequest): string => (METHODS.has(request.method) ? request.method : "other");
const ROOTS = ["/healthz", "/livez", "/readyz", "/metrics", "/version", "/openapi/v2", "/openapi/v3", "/api", "/apis", "/openid/v1/jwks"];
const pathOf = (info: RequestInfo): string =>
  [...ROOTS].reverse().find((root) => info.path === root || info.path.startsWith(`${root}/`)) ?? "";

function scopeOf(info: RequestInfo): string {
  if (info.name !== "" || info.verb === "create") return "resource";
  return info.namespace !== "" ? "namespace" : "cluster";
}
function verbOf(request: ApiRequest, info: RequestInfo): string {
  if (STREAMED.has(info.subresource)) return "CONNECT";
  if (info.verb === "watch" || (info.verb === "get" && info.query.has("watch") && isTrue(info.query.get("watch")))) return "WATCH";
  if (info.verb === "list") return "LIST";
  if (info.verb === "deletecollection") return "DELETECOLLECTION";
  return request.method === "PATCH" && /^application\/apply-patch/.test(request.header("content-type") ?? "")
    ? "APPLY"
    : knownMethod(request);
}
