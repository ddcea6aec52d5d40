import type { Log } from "../../lib/host/index.ts";
import { type AddressAndPort, type Listener, type NodeNetwork, relayDatagrams, relayTo } from "../network/index.ts";
import type { DataPlane, DesiredTraffic } from "./plane.ts";
import type { Backend, ServiceRule, Target } from "./rules/index.ts";

export interface UserspaceOptions {
  readonly network: NodeNetwork;
  readonly log: Log;
}
const CONNECTIONS_MAX = 4_096;
const ANY = "0.0.0.0";

/** One port of one address: what is open there. */
interface Opened {
  target: Target;
  /** undefined: it could not be opened, or is not yet. */
  listener: Listener | undefined;
}
interface Wanted {
  readonly at: AddressAndPort;
  readonly protocol: "tcp" | "udp";
  readonly target: Target;
  readonly hasAffinity: boolean;
}

/**
 * Services for machines without nftables: the node has their addresses itself, and this process passes on what arrives there. Pods see the node as
 * the client, and a service that a policy keeps from this node refuses where it should be silent.
 */
export class UserspacePlane implements DataPlane {
  readonly listens = true;
  readonly #options: UserspaceOptions;
  readonly #open = new Map<string, Opened>();
  #addresses: ReadonlySet<string> = new Set();
  constructor(options: UserspaceOptions) {
    this.#options = options;
  }

  async apply({ rules }: DesiredTraffic): Promise<void> {
    const { network } = this.#options;
    const wanted = new Map(rules.flatMap(wantedOf).map((one) => [`${one.protocol} ${one.at.address} ${one.at.port}`, one]));
    const addresses = new Set(rules.flatMap(({ clusterIp, externalIps, balancerIps }) => [clusterIp, ...externalIps, ...balancerIps]));
    for (const address of addresses)
      if (!this.#addresses.has(address)) await network.run(["ip", "address", "replace", `${address}/32`, "dev", "lo"]);
    for (const [key, { listener }] of this.#open)
      if (!wanted.has(key)) {
        listener?.close();
        this.#open.delete(key);
      }
    for (const [key, one] of wanted) {
      const opened = this.#open.get(key);
      if (opened === undefined) await this.#listen(key, one);
      else opened.target = one.target;
    }
    for (const address of this.#addresses) if (!addresses.has(address)) await this.#removeAddress(address);
    this.#addresses = addresses;
  }
  async remove(): Promise<void> {
    for (const { listener } of this.#open.values()) listener?.close();
    this.#open.clear();
    for (const address of this.#addresses) await this.#removeAddress(address);
    this.#addresses = new Set();
  }

  #removeAddress(address: string): Promise<unknown> {
    return this.#options.network.try(["ip", "address", "delete", `${address}/32`, "dev", "lo"]);
  }
  async #listen(key: string, { at, protocol, target, hasAffinity }: Wanted): Promise<void> {
    const { network, log } = this.#options;
    const opened: Opened = { target, listener: undefined };
    this.#open.set(key, opened);
    const choose = (client: string): Backend | undefined => chosen(opened.target, hasAffinity ? client : undefined);
    const opening = protocol === "tcp" ? openTcp(network, at, choose) : relayDatagrams(at, { from: network, to: network, choose });
    opened.listener = await opening.catch((error: Error) => {
      log.warn("cannot open a service's port", { address: at.address, port: at.port, why: error.message });
      return undefined;
    });
  }
}

/** Ports that are refused are closed. */
function wantedOf(rule: ServiceRule): readonly Wanted[] {
  const { protocol, port, nodePort } = rule;
  if (protocol === "sctp") return [];
  const open = (at: AddressAndPort, target: Target): readonly Wanted[] =>
    target.kind === "to" ? [{ at, protocol, target, hasAffinity: rule.affinitySeconds > 0 }] : [];
  return [
    ...open({ address: rule.clusterIp, port }, rule.inside),
    ...[...rule.externalIps, ...rule.balancerIps].flatMap((address) => open({ address, port }, rule.outside)),
    ...(nodePort === undefined ? [] : open({ address: ANY, port: nodePort }, rule.outside)),
  ];
}

/** Any, or always the same for one client. */
function chosen(target: Target, client: string | undefined): Backend | undefined {
  if (target.kind !== "to") return undefined;
  const { backends } = target;
  const number =
    client === undefined
      ? Math.floor(Math.random() * backends.length)
      : client.split(".").reduce((sum, part) => sum * 31 + Number(part), 7);
  return backends[number % backends.length];
}

function openTcp(network: NodeNetwork, at: AddressAndPort, choose: (client: string) => Backend | undefined): Promise<Listener> {
  const relay = relayTo(
    ({ remoteAddress = "" }) => {
      const backend = choose(remoteAddress);
      return backend === undefined ? Promise.reject(new Error("no endpoint")) : network.connect(backend);
    },
    { connectionsMax: CONNECTIONS_MAX },
  );
  // Connections that stand go on when it is closed.
  return network.listen(at, relay.accept);
}
