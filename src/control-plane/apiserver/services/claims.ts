import { encodeJson, internalError, type KubeObject, secondsText } from "../../../kube/meta/index.ts";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import { formatIp, parseIp } from "../../../lib/base/ip/index.ts";
import type { Clock, Identifiers } from "../../../lib/host/index.ts";
import type { ObjectStore, Stored, WriteTally } from "../storage/index.ts";
import { apiAddressIn, candidateIps, candidatePorts, NODE_PORTS, type PortRange, type ServiceRange } from "./ranges.ts";

/** Random tries before all are gone through in order. */
const RANDOM_TRIES = 32;
/** One read lists at most this many claims, which covers all ports. Candidates beyond them are tried with a write. */
const CLAIMS_LISTED_MAX = 65_536;
const IPS = "/registry/ipaddresses/";
export const PORTS = "/registry/ranges/servicenodeports/";

export interface Owner {
  readonly name: string;
  readonly namespace: string;
}

interface ClaimsParts {
  readonly clock: Pick<Clock, "wallMs">;
  readonly ids: Identifiers;
  readonly serviceCidrs?: readonly string[] | undefined;
  readonly nodePorts?: PortRange | undefined;
  readonly masterPorts?: readonly number[];
}

/** An address of IPv6 may be written in several ways. */
export const canonical = (ip: string): string => formatIp(parseIp(ip)?.bytes ?? []);

/**
 * Allocates service addresses and node ports. Each one is a separate key, so if two masters want the same one, the store decides. Addresses
 * are stored as IPAddress objects, which clients can read.
 */
export class Claims {
  readonly #store: ObjectStore;
  readonly #clock: Pick<Clock, "wallMs">;
  readonly #ids: Identifiers;
  /** Address of the service `kubernetes` in the namespace `default`. */
  readonly #apiAddress: string;
  readonly masterPorts: readonly number[];
  readonly nodePorts: PortRange;
  constructor(store: ObjectStore, { clock, ids, serviceCidrs, nodePorts = NODE_PORTS, masterPorts = [] }: ClaimsParts) {
    this.#apiAddress = apiAddressIn(serviceCidrs);
    this.nodePorts = nodePorts;
    this.masterPorts = masterPorts;
    this.#store = store;
    this.#ids = ids;
    this.#clock = clock;
  }

  /** Returns false if the address is taken. */
  async takeIp(given: string, owner: Owner, tally?: WriteTally): Promise<boolean> {
    const { name, namespace } = owner;
    const ip = canonical(given);
    // Pods find the API there. While its service is deleted, nothing else may take its place.
    if (ip === this.#apiAddress && !(name === "kubernetes" && namespace === "default")) return false;
    return this.#take(`${IPS}${ip}`, utf8(encodeJson(this.#ipAddress(ip, owner))), tally);
  }
  /** From the first range that has one. */
  async anyIp(owner: Owner, ranges: readonly ServiceRange[]): Promise<string> {
    for (const range of ranges)
      for await (const ip of this.#skipTaken(IPS, candidateIps(RANDOM_TRIES, range, this.#ids)))
        if (await this.takeIp(ip, owner)) return ip;
    throw internalError(`failed to allocate a serviceIP for Service "${owner.name}": range is full`);
  }
  /** A dry run asks only whether it is free. */
  async takePort(port: number, owner: Owner, dryRun: boolean, tally?: WriteTally): Promise<boolean> {
    const key = `${PORTS}${port}`;
    if (dryRun) return (await this.#store.get(key)).found === undefined;
    return this.#take(key, utf8(encodeJson(owner)), tally);
  }
  /**
   * `tally` is set if the request asks for this specific address or port. A claim with an unknown outcome counts as the request's write,
   * because a retry would be rejected with "already allocated". A successful claim does not count: it is released if the Service is not
   * stored.
   */
  async #take(key: string, value: Bytes, tally: WriteTally | undefined): Promise<boolean> {
    const isTaken = (await this.#store.create(key, value, { tally })).kind === "ok";
    if (isTaken) tally?.refused();
    return isTaken;
  }
  async anyPort(owner: Owner): Promise<number> {
    for await (const port of this.#skipTaken(PORTS, candidatePorts(RANDOM_TRIES, this.#ids, this.nodePorts)))
      if (!this.masterPorts.includes(port) && (await this.takePort(port, owner, false))) return port;
    throw internalError("failed to allocate a nodePort: range is full");
  }
  /** If all random tries fail, the range is almost full. One read of the claims then saves a failed write for each taken one. */
  async *#skipTaken<T extends string | number>(prefix: string, candidates: Iterable<T>): AsyncGenerator<T> {
    let taken: ReadonlySet<string> | undefined;
    let tries = 0;
    for (const candidate of candidates) {
      if (tries++ === RANDOM_TRIES) {
        const { items } = await this.#store.page(prefix, { limit: CLAIMS_LISTED_MAX, keysOnly: true });
        taken = new Set(items.map(({ key }) => key));
      }
      if (!taken?.has(`${prefix}${candidate}`)) yield candidate;
    }
  }
  releaseIp(ip: string): Promise<void> {
    return this.#release(`${IPS}${canonical(ip)}`);
  }
  releasePort(port: number): Promise<void> {
    return this.#release(`${PORTS}${port}`);
  }
  /** Releases the claim, unless it has been taken again since this revision. */
  async releaseSeen({ key, revision }: Pick<Stored, "key" | "revision">): Promise<void> {
    await this.#store.delete(key, revision);
  }
  async #release(key: string): Promise<void> {
    const { found } = await this.#store.get(key);
    if (found) await this.#store.delete(key, found.revision);
  }

  #ipAddress(ip: string, { name, namespace }: Owner): KubeObject {
    return {
      kind: "IPAddress",
      apiVersion: "networking.k8s.io/v1",
      metadata: {
        name: ip,
        uid: this.#ids.uuid(),
        creationTimestamp: secondsText(this.#clock.wallMs()),
        labels: {
          "ipaddress.kubernetes.io/ip-family": ip.includes(":") ? "IPv6" : "IPv4",
          "ipaddress.kubernetes.io/managed-by": "ipallocator.k8s.io",
        },
      },
      spec: { parentRef: { resource: "services", namespace, name } },
    };
  }
}
