import type { EndpointSlice, Endpoints } from "../../../kube/api/index.ts";
import { encodeJson, FRONT_ANNOTATION } from "../../../kube/meta/index.ts";
import { NO_LEASE, utf8 } from "../../../lib/base/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { CacheChange, Cacher, ObjectStore } from "../storage/index.ts";

/** One key for each master that answers on an address of its own, as Kubernetes has it. */
const MASTERS = "/registry/masterleases/";
/** How the keys of its endpoints end. */
const OWN = "/default/kubernetes";
/**
 * The TTL of a master's address, in election timeouts of at least a second. A dead or partitioned master stays listed this long. Renewals
 * come every two timeouts, so a renewal can wait for a whole election and still be in time. kube-apiserver uses 15 s.
 */
const ADDRESS_TIMEOUTS = 6;
const RENEW_TIMEOUTS = 2;
const TIMEOUT_MS_MIN = 1_000;
/** The delay before the endpoints are first written, or rewritten after a foreign change. The other masters have registered by then. */
const REPAIR_MS = 5_000;
const SETTLE_MS = 50;
const AGAIN_MS = 1_000;
const FAILURE_MIN = 400;

/** Where pods and other machines find this master. */
export interface Advertised {
  readonly ip: string;
  readonly port: number;
  /**
   * `shared`: the same address for all masters. `own`: each has one, and pods use those of living masters. `none`: masters listen on loopback
   * alone, and the address only looks like one.
   */
  readonly scope: "shared" | "own" | "none";
  /** This master's own address. If it is set, the endpoints list the addresses of live masters regardless of `scope`. */
  readonly own?: { readonly ip: string; readonly port: number } | undefined;
}

export interface ApiAddressesParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly advertise: Advertised;
  /** The store's election timeout, if it is known. */
  readonly electionMs?: number | undefined;
  readonly store: ObjectStore;
  readonly cacher: Cacher;
  readonly table: Pick<ResourceTable, "row">;
  readonly reader: ObjectReader;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}

/** Keeps the endpoints of the `kubernetes` service those of living masters. */
export class ApiAddresses {
  readonly #x: ApiAddressesParts;
  readonly #writing: DelayedTask;
  readonly #renewing: DelayedTask;
  readonly #front: string | undefined;
  #lease = NO_LEASE;
  #isAside = false;
  #isStarted = false;
  #unsubscribe: readonly (() => void)[] = [];

  constructor(parts: ApiAddressesParts) {
    const { own, scope, ip, port } = parts.advertise;
    this.#front = own !== undefined && scope === "shared" ? `https://${ip.includes(":") ? `[${ip}]` : ip}:${port}` : undefined;
    this.#x = own === undefined ? parts : { ...parts, advertise: { ...own, scope: "own" } };
    const failed = (error: Error): void => parts.log.warn("cannot update the API's endpoints", { why: error.message });
    this.#writing = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#write() });
    this.#renewing = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#renew() });
  }

  /** The cache is filled. */
  start(): void {
    const { advertise, cacher, table } = this.#x;
    if (advertise.scope === "none") return;
    this.#isStarted = true;
    if (advertise.scope === "own") {
      const changed = (): void => this.#writing.scheduleAfter(SETTLE_MS);
      this.#unsubscribe = [cacher.subscribe(MASTERS, { change: changed, broken: changed })];
      this.#renewing.scheduleAfter(0);
    }
    this.#writing.scheduleAfter(advertise.scope === "own" ? REPAIR_MS : 0);
    // They may have been changed or deleted, but pods need them.
    const look = (): void => this.#writing.scheduleAfter(REPAIR_MS);
    const change = ({ key }: CacheChange): void => {
      if (key.endsWith(OWN)) look();
    };
    const prefixes = [table.row("", "endpoints"), table.row("discovery.k8s.io", "endpointslices")].map((row) => row?.stored?.prefix ?? "");
    this.#unsubscribe = [...this.#unsubscribe, ...prefixes.map((prefix) => cacher.subscribe(prefix, { change, broken: look }))];
  }
  stop(): void {
    this.#writing.stop();
    this.#renewing.stop();
    for (const end of this.#unsubscribe) end();
    this.#withdraw();
  }
  /** A master that has stepped aside withdraws its address and stops writing the endpoints, because its cache may be stale. */
  setSteppedAside(isAside: boolean): void {
    this.#isAside = isAside;
    if (isAside) return this.#withdraw();
    if (!this.#isStarted) return;
    if (this.#x.advertise.scope === "own") this.#renewing.scheduleAfter(0);
    this.#writing.scheduleAfter(REPAIR_MS);
  }
  /** The other masters notice immediately if the store is reachable, and otherwise when the lease expires. */
  #withdraw(): void {
    if (this.#lease !== NO_LEASE) this.#x.store.etcd.leaseRevoke({}, this.#lease).catch(() => {});
    this.#lease = NO_LEASE;
  }

  /** A renewal does not enter the log, so that a cluster at rest writes nothing. */
  async #renew(): Promise<boolean> {
    const { store, advertise } = this.#x;
    const { etcd } = store;
    const timeoutMs = Math.max(TIMEOUT_MS_MIN, this.#x.electionMs ?? 0);
    if (this.#isAside) return true;
    const lease = this.#lease;
    // Forgotten until it is renewed: what cannot be renewed is replaced.
    this.#lease = NO_LEASE;
    if (lease !== NO_LEASE && (await etcd.leaseKeepAlive({}, lease)).ttl > 0) this.#lease = lease;
    else {
      this.#lease = (await etcd.leaseGrant({}, { id: NO_LEASE, ttl: Math.ceil((ADDRESS_TIMEOUTS * timeoutMs) / 1_000) })).id;
      const key = utf8(`${MASTERS}${advertise.ip}`);
      const value = utf8(encodeJson({ kind: "Endpoints", apiVersion: "v1", subsets: [{ addresses: [{ ip: advertise.ip }] }] }));
      await etcd.put({}, { kind: "put", key, value, lease: this.#lease, prevKv: false, ignoreValue: false, ignoreLease: false });
    }
    if (this.#isAside) this.#withdraw();
    else this.#renewing.scheduleAfter(RENEW_TIMEOUTS * timeoutMs);
    return true;
  }

  #ips(): readonly string[] {
    const { advertise, cacher } = this.#x;
    if (advertise.scope === "shared") return [advertise.ip];
    return [...cacher.below(MASTERS)].map(({ key }) => key.slice(MASTERS.length)).sort();
  }

  async #write(): Promise<boolean> {
    const { reader, advertise } = this.#x;
    const ips = this.#ips();
    // An empty list would cut pods off: the addresses that are there are the best guess.
    if (ips.length === 0 || this.#isAside) return true;
    const endpoints = (await reader.get("", "endpoints", "default", "kubernetes")) as unknown as Endpoints | undefined;
    const slice = (await reader.get("discovery.k8s.io", "endpointslices", "default", "kubernetes")) as unknown as EndpointSlice | undefined;
    const port = { name: "https", port: advertise.port, protocol: "TCP" };
    const [subset] = endpoints?.subsets ?? [];
    const isRight = (has: readonly string[], hasPort: number | undefined): boolean =>
      hasPort === port.port && has.length === ips.length && [...has].sort().every((ip, i) => ip === ips[i]);
    if (
      !isRight(
        (subset?.addresses ?? []).map((a) => a.ip),
        subset?.ports?.[0]?.port,
      )
    )
      await this.#apply("/api/v1/namespaces/default/endpoints/kubernetes", {
        apiVersion: "v1",
        kind: "Endpoints",
        subsets: [{ addresses: ips.map((ip) => ({ ip })), ports: [port] }],
      });
    if (
      (this.#front !== undefined && slice?.metadata.annotations?.[FRONT_ANNOTATION] !== this.#front) ||
      !isRight(
        (slice?.endpoints ?? []).flatMap((e) => e.addresses),
        slice?.ports?.[0]?.port,
      )
    )
      await this.#apply("/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes", {
        apiVersion: "discovery.k8s.io/v1",
        kind: "EndpointSlice",
        metadata: this.#front === undefined ? {} : { annotations: { [FRONT_ANNOTATION]: this.#front } },
        addressType: "IPv4",
        endpoints: ips.map((ip) => ({ addresses: [ip], conditions: { ready: true } })),
        ports: [port],
      });
    return true;
  }
  async #apply(path: string, object: { readonly metadata?: object; readonly [key: string]: unknown }): Promise<void> {
    const url = `${path}?fieldManager=kube-apiserver&force=true`;
    const body = { ...object, metadata: { ...object.metadata, name: "kubernetes", namespace: "default" } };
    const { code } = await this.#x.send(systemRequest({ method: "PATCH", url, type: "application/apply-patch+yaml", body }));
    if (code >= FAILURE_MIN) throw new Error(`${path} answered ${code}`);
  }
}
