import type { IPAddress } from "../../../kube/api/index.ts";
import type { JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { getStorageCodec } from "../registry/index.ts";
import type { ObjectReader, ResourceTable } from "../resources/index.ts";
import type { CacheChange, Cacher, Stored } from "../storage/index.ts";
import { type Claims, canonical, PORTS } from "./claims.ts";
import { heldBy } from "./hooks.ts";

const GROUP = "networking.k8s.io";
const ADDRESSES = "ipaddresses";
const MANAGED_BY = "ipaddress.kubernetes.io/managed-by";
const ALLOCATOR = "ipallocator.k8s.io";
/** All are looked at when the start is over. */
const FIRST_LOOK_MS = 5_000;
const AGAIN_MS = 1_000;
/** A claim is written before its Service, which gets this long to appear. Kubernetes' repair loop also waits for the request timeout. */
const BIRTH_MS_MAX = 60_000;

export interface AddressKeeperParts {
  readonly clock: Clock;
  readonly log: Log;
  readonly reader: ObjectReader;
  readonly table: ResourceTable;
  readonly cacher: Cacher;
  readonly claims: Claims;
}

/**
 * Keeps a claim for each address and node port of a Service, so that no other Service can get it, and releases claims without a Service. A
 * deleted IPAddress is recreated immediately, and all claims are checked every minute. All masters do this, and only one can succeed.
 */
export class AddressKeeper {
  readonly #x: AddressKeeperParts;
  readonly #prefix: string;
  readonly #looking: DelayedTask;
  readonly #repairing: DelayedTask;
  /** Services that lost an address, as NAMESPACE/NAME. */
  readonly #robbed = new Set<string>();
  /** Maps the revision and key of each claim without a Service to the time since which it has been unused. */
  #unused: ReadonlyMap<string, number> = new Map();
  #unsubscribe: (() => void) | undefined;

  constructor(parts: AddressKeeperParts) {
    this.#x = parts;
    this.#prefix = parts.table.row(GROUP, ADDRESSES)?.stored?.prefix ?? "";
    const failed = (error: Error): void => parts.log.warn("cannot check service addresses", { why: error.message });
    this.#looking = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#lookAtAll() });
    this.#repairing = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#repair() });
  }
  /** The cache is filled. */
  start(): void {
    const look = (): void => this.#looking.scheduleAfter(FIRST_LOOK_MS);
    this.#unsubscribe = this.#x.cacher.subscribe(this.#prefix, { change: (change) => this.#changed(change), broken: look });
    look();
  }
  stop(): void {
    this.#looking.stop();
    this.#repairing.stop();
    this.#unsubscribe?.();
  }

  #changed({ previous, object }: CacheChange): void {
    const row = this.#x.table.row(GROUP, ADDRESSES);
    if (previous === undefined || object !== undefined || row === undefined) return;
    const { spec } = previous.object(getStorageCodec(row).decode) as unknown as IPAddress;
    this.#robbed.add(`${spec?.parentRef?.namespace}/${spec?.parentRef?.name}`);
    this.#repairing.scheduleAfter(0);
  }
  async #repair(): Promise<boolean> {
    for (const owner of this.#robbed) {
      const [namespace = "", name = ""] = owner.split("/");
      const service = await this.#x.reader.get("", "services", namespace, name);
      if (service !== undefined) await this.#keepClaims(service);
      this.#robbed.delete(owner);
    }
    return true;
  }
  async #lookAtAll(): Promise<boolean> {
    const { reader, cacher } = this.#x;
    // A lagging cache may have a claim but not yet its Service.
    if (this.#unused.size > 0 && !(await cacher.current())) return false;
    const services = await reader.list("", "services", "");
    for (const service of services) await this.#keepClaims(service);
    const used = new Set(services.flatMap((service) => this.#keysOf(service)));
    await this.#releaseAbandoned((await this.#allClaims()).filter(({ key }) => !used.has(key)));
    this.#looking.scheduleAfter(BIRTH_MS_MAX);
    return true;
  }
  async #allClaims(): Promise<readonly Claim[]> {
    const { reader, cacher } = this.#x;
    const addresses = (await reader.list(GROUP, ADDRESSES, "")).filter(({ metadata }) => metadata.labels?.[MANAGED_BY] === ALLOCATOR);
    const ofAddress = ({ metadata }: KubeObject): Claim => ({
      key: `${this.#prefix}${metadata.name}`,
      revision: Number(metadata.resourceVersion),
    });
    return [...addresses.map(ofAddress), ...cacher.below(PORTS)];
  }
  /** A claim is abandoned if the write of its Service had an unknown outcome and was not stored, or if its master died. */
  async #releaseAbandoned(unused: readonly Claim[]): Promise<void> {
    const { clock, claims, log } = this.#x;
    const [before, nowMs] = [this.#unused, clock.monotonicMs()];
    this.#unused = new Map(unused.map((claim) => [idOf(claim), before.get(idOf(claim)) ?? nowMs]));
    for (const claim of unused) {
      if (nowMs - (before.get(idOf(claim)) ?? nowMs) < BIRTH_MS_MAX) continue;
      await claims.releaseSeen(claim);
      log.info("released an address or node port without a service", { key: claim.key });
    }
  }
  async #keepClaims(service: KubeObject): Promise<void> {
    const { claims, cacher, log } = this.#x;
    const { name = "", namespace = "" } = service.metadata;
    const [owner, about] = [{ name, namespace }, { service: `${namespace}/${name}` }];
    const { ips, ports } = claimsOf(service);
    for (const ip of ips) {
      if (cacher.get(`${this.#prefix}${ip}`) !== undefined) continue;
      if (await claims.takeIp(ip, owner)) log.info("service address repaired", { ip, ...about });
    }
    for (const port of ports) {
      if (cacher.get(`${PORTS}${port}`) !== undefined) continue;
      if (await claims.takePort(port, owner, false)) log.info("node port repaired", { port, ...about });
    }
  }
  #keysOf(service: KubeObject): readonly string[] {
    const { ips, ports } = claimsOf(service);
    return [...ips.map((ip) => `${this.#prefix}${ip}`), ...ports.map((port) => `${PORTS}${port}`)];
  }
}

type Claim = Pick<Stored, "key" | "revision">;
const idOf = ({ key, revision }: Claim): string => `${revision} ${key}`;

function claimsOf(service: KubeObject): ReturnType<typeof heldBy> {
  const { ips, ports } = heldBy((service["spec"] ?? {}) as JsonObject);
  return { ips: ips.map(canonical), ports };
}
