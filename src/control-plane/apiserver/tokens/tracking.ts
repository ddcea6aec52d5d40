import type { KubeObject } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import { dateText, isDate, LAST_USED, type MarkUsed } from "./secret-tokens.ts";

const NAMESPACE = "kube-system";
const NAME = "kube-apiserver-legacy-service-account-token-tracking";
const FAILURE_MIN = 400;
const CONFLICT = 409;
const SETTLE_MS = 50;
const AGAIN_MS = 1_000;
/** Between two creations by one master. Source: Kubernetes' creation rate limiter, for clusters in which some apiserver deletes it. */
const CREATE_MS_MIN = 30 * 60_000;

type Send = (request: ApiRequest) => Promise<ApiResponse>;
interface TrackingParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly reader: Pick<ObjectReader, "get">;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  /** Through the server's whole chain. */
  readonly send: Send;
}

/** Labels secrets with the day on which their token was last used. */
export const usesMarker =
  (send: Send, log: Log): MarkUsed =>
  async ({ metadata: { name, namespace, uid } }, day) => {
    const body = { metadata: { uid, labels: { [LAST_USED]: day } } };
    const url = `/api/v1/namespaces/${namespace}/secrets/${name}`;
    const { code } = await send(systemRequest({ method: "PATCH", url, type: "application/merge-patch+json", body }));
    if (code >= FAILURE_MIN) log.warn("cannot record the use of a service account token", { secret: `${namespace}/${name}`, code });
  };

/** Keeps the ConfigMap that says since when uses are recorded: before that day, a secret without the label may have been used. */
export class TokenTracking {
  readonly #x: TrackingParts;
  readonly #writing: DelayedTask;
  #createdAtMs = Number.NEGATIVE_INFINITY;
  #unsubscribe: (() => void) | undefined;

  constructor(parts: TrackingParts) {
    this.#x = parts;
    const failed = (error: Error): void =>
      parts.log.warn("cannot write the ConfigMap kube-apiserver-legacy-service-account-token-tracking", { why: error.message });
    this.#writing = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#write() });
  }
  /** The cache is filled. */
  start(): void {
    const { table, cacher } = this.#x;
    const prefix = table.row("", "configmaps")?.stored?.prefix ?? "";
    const changed = (): void => this.#writing.scheduleAfter(SETTLE_MS);
    this.#unsubscribe = cacher.subscribe(prefix, {
      change: ({ key }) => {
        if (key === `${prefix}${NAMESPACE}/${NAME}`) changed();
      },
      broken: changed,
    });
    this.#writing.scheduleAfter(0);
  }
  stop(): void {
    this.#writing.stop();
    this.#unsubscribe?.();
  }

  async #write(): Promise<boolean> {
    const existing = await this.#x.reader.get("", "configmaps", NAMESPACE, NAME);
    if (existing === undefined) return this.#create();
    const { since = "" } = (existing["data"] ?? {}) as Readonly<Record<string, string>>;
    if (isDate(since)) return true;
    const url = `/api/v1/namespaces/${NAMESPACE}/configmaps/${NAME}`;
    return this.#send({ method: "PATCH", url, type: "application/merge-patch+json", body: this.#data() });
  }
  async #create(): Promise<boolean> {
    const nowMs = this.#x.clock.monotonicMs();
    const waitMs = this.#createdAtMs + CREATE_MS_MIN - nowMs;
    if (waitMs > 0) {
      this.#writing.scheduleAfter(waitMs);
      return true;
    }
    const object: KubeObject = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: NAME, namespace: NAMESPACE }, ...this.#data() };
    const url = `/api/v1/namespaces/${NAMESPACE}/configmaps`;
    const isMade = await this.#send({ method: "POST", url, type: "application/json", body: object });
    if (isMade) this.#createdAtMs = nowMs;
    return true;
  }
  readonly #data = () => ({ data: { since: dateText(this.#x.clock.wallMs()) } });

  /** False: another master was faster. */
  async #send(request: Parameters<typeof systemRequest>[0]): Promise<boolean> {
    const { code } = await this.#x.send(systemRequest(request));
    if (code >= FAILURE_MIN && code !== CONFLICT) throw new Error(`answered ${code}`);
    return code !== CONFLICT;
  }
}
