import { equalJson, type Json } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import { SETTLE_MS, TRUST_AGAIN_MS } from "./limits.ts";
import { TRUST, type TrustData, type TrustFacts, trustData } from "./trust.ts";

interface TrustKeeperParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly facts: TrustFacts;
  readonly reader: Pick<ObjectReader, "get">;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}
const FAILURE_MIN = 400;

/** Keeps the trust ConfigMap of aggregated servers complete: in new clusters, in those of older releases, and after changes by hand. */
export class TrustKeeper {
  readonly #x: TrustKeeperParts;
  readonly #writing: DelayedTask;
  #facts: TrustFacts;
  #unsubscribe: (() => void) | undefined;
  constructor(parts: TrustKeeperParts) {
    this.#x = parts;
    this.#facts = parts.facts;
    const failed = (error: Error): void =>
      parts.log.warn("cannot write the ConfigMap extension-apiserver-authentication", { why: error.message });
    this.#writing = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: TRUST_AGAIN_MS, run: () => this.#write() });
  }
  /** The cache is filled. */
  start(): void {
    const { table, cacher } = this.#x;
    const prefix = table.row("", "configmaps")?.stored?.prefix ?? "";
    const key = `${prefix}${TRUST.namespace}/${TRUST.name}`;
    this.#unsubscribe = cacher.subscribe(prefix, {
      change: (change) => {
        if (change.key === key) this.#writing.scheduleAfter(SETTLE_MS);
      },
      broken: () => this.#writing.scheduleAfter(SETTLE_MS),
    });
    this.#writing.scheduleAfter(0);
  }
  use(changed: TrustFacts): void {
    this.#facts = { ...this.#facts, ...changed };
    if (this.#unsubscribe !== undefined) this.#writing.scheduleAfter(0);
  }
  stop(): void {
    this.#writing.stop();
    this.#unsubscribe?.();
  }

  async #write(): Promise<boolean> {
    const { reader, clock, send } = this.#x;
    const found = await reader.get("", "configmaps", TRUST.namespace, TRUST.name);
    const existing = (found?.["data"] ?? {}) as TrustData;
    const data = trustData(existing, this.#facts, clock.wallMs());
    if (found !== undefined && equalJson(data as Json, existing as Json)) return true;
    const url = `/api/v1/namespaces/${TRUST.namespace}/configmaps/${TRUST.name}?fieldManager=kube-apiserver&force=true`;
    const body = { apiVersion: "v1", kind: "ConfigMap", metadata: TRUST, data };
    const { code } = await send(systemRequest({ method: "PATCH", url, type: "application/apply-patch+yaml", body }));
    if (code >= FAILURE_MIN) throw new Error(`answered ${code}`);
    return true;
  }
}
