import { randomUUID } from "node:crypto";
import type { Lease } from "../../../kube/api/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import { type ApiServerIdentity, COMPONENT, IDENTITY_LABEL, isExpired, leaseNameOf, renewalOf } from "./lease.ts";
import { AGAIN_MS, COLLECT_MS, FAREWELL_MS, RENEW_MS } from "./limits.ts";

const NAMESPACE = "kube-system";
const GROUP = "coordination.k8s.io";
const LEASES = `/apis/${GROUP}/v1/namespaces/${NAMESPACE}/leases`;
const FAILURE_MIN = 400;
const NOT_FOUND = 404;
const CONFLICT = 409;

interface IdentityParts {
  readonly clock: Clock;
  readonly log: Log;
  /** Absent: this apiserver holds no Lease, and removes those of others all the same. */
  readonly identity: ApiServerIdentity | undefined;
  readonly reader: Pick<ObjectReader, "list">;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}

/** Holds this apiserver's Lease, and deletes those that have expired. */
export class IdentityLease {
  readonly #x: IdentityParts;
  readonly #name: string;
  readonly #renewing: DelayedTask;
  readonly #collecting: DelayedTask;
  /** This process has made its Lease. */
  #isMade = false;
  #isStopped = false;
  #lastWrite: Promise<unknown> = Promise.resolve();

  constructor(parts: IdentityParts) {
    this.#x = parts;
    this.#name = parts.identity === undefined ? "" : leaseNameOf(parts.identity);
    const { clock, log } = parts;
    this.#renewing = new DelayedTask({
      clock,
      onError: (error) => log.warn("cannot renew this apiserver's Lease", { lease: this.#name, why: error.message }),
      rerunDelayMs: AGAIN_MS,
      run: () => {
        const writing = this.#renew();
        this.#lastWrite = writing.catch(() => undefined);
        return writing;
      },
    });
    this.#collecting = new DelayedTask({
      clock,
      onError: (error) => log.warn("cannot delete expired apiserver Leases", { why: error.message }),
      rerunDelayMs: AGAIN_MS,
      run: () => this.#collect(),
    });
  }

  /** The cache is filled. */
  start(): void {
    if (this.#x.identity !== undefined) this.#renewing.scheduleAfter(0);
    this.#collecting.scheduleAfter(0);
  }
  /** Others see at once that this apiserver has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    this.#renewing.stop();
    this.#collecting.stop();
    // A renewal that arrives behind the deletion would make the Lease anew.
    const deleted = this.#lastWrite.then(() => (this.#isMade ? this.#delete(this.#name) : undefined)).catch(() => undefined);
    await new Promise<void>((resolve) => {
      const timer = this.#x.clock.after(FAREWELL_MS, resolve);
      void deleted.then(() => {
        timer.cancel();
        resolve();
      });
    });
  }

  async #renew(): Promise<boolean> {
    const { identity } = this.#x;
    if (identity === undefined || this.#isStopped) return true;
    if (!this.#isMade) await this.#delete(this.#name);
    if (!this.#isMade || !(await this.#update(identity))) await this.#create(identity);
    this.#isMade = true;
    this.#renewing.scheduleAfter(RENEW_MS);
    return true;
  }
  /** False: it was deleted. */
  async #update(identity: ApiServerIdentity): Promise<boolean> {
    const body = renewalOf(identity, this.#x.clock.wallMs());
    return this.#send({ method: "PATCH", url: `${LEASES}/${this.#name}`, type: "application/merge-patch+json", body }, NOT_FOUND);
  }
  async #create(identity: ApiServerIdentity): Promise<void> {
    const { metadata, spec } = renewalOf(identity, this.#x.clock.wallMs());
    const body = {
      apiVersion: `${GROUP}/v1`,
      kind: "Lease",
      metadata: { ...metadata, name: this.#name, namespace: NAMESPACE },
      spec: { ...spec, holderIdentity: `${this.#name}_${randomUUID()}` },
    };
    await this.#send({ method: "POST", url: LEASES, type: "application/json", body });
  }

  async #collect(): Promise<boolean> {
    const { reader, clock } = this.#x;
    const leases = (await reader.list(GROUP, "leases", NAMESPACE)) as unknown as readonly Lease[];
    for (const lease of leases) {
      const { name = "", labels, uid, resourceVersion } = lease.metadata;
      if (labels?.[IDENTITY_LABEL] !== COMPONENT || !isExpired(lease, clock.wallMs())) continue;
      await this.#delete(name, { uid, resourceVersion });
    }
    this.#collecting.scheduleAfter(COLLECT_MS);
    return true;
  }
  async #delete(name: string, preconditions: object = {}): Promise<void> {
    const body = { apiVersion: "v1", kind: "DeleteOptions", preconditions };
    await this.#send({ method: "DELETE", url: `${LEASES}/${name}`, type: "application/json", body }, NOT_FOUND, CONFLICT);
  }

  /** Returns false if the answer was one of `expected`. Throws for other failures. */
  async #send(request: Parameters<typeof systemRequest>[0], ...expected: readonly number[]): Promise<boolean> {
    const { code } = await this.#x.send(systemRequest(request));
    if (code < FAILURE_MIN) return true;
    if (expected.includes(code)) return false;
    throw new Error(`${request.method} ${request.url} answered ${code}`);
  }
}
