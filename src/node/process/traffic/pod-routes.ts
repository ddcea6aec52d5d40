import type { Node } from "../../../kube/api/index.ts";
import type { Informer } from "../../../kube/client/index.ts";
import { isHollowNode } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type NodeNetwork, RECHECK_MS, ROUTE_PROTOCOL } from "../../../networking/network/index.ts";
import { type PodRange, podRangesOf } from "./node-range.ts";
import { Tunnel } from "./tunnel.ts";
import { isIpv6, type Peer, PORT } from "./tunnel-plan.ts";

export interface PodRoutesOptions {
  readonly clock: Clock;
  readonly log: Log;
  readonly network: NodeNetwork;
  readonly nodes: Informer<Node>;
  /** This node's address, which other nodes on the same machine share. */
  readonly address: string;
  /** This node's own addresses among its pods'. */
  readonly gateway: string;
  readonly second: PodRange | undefined;
}
/** Machines that join come in groups. */
const GATHER_MS = 50;

/** Ways to the pods of other nodes, by those nodes' machines: directly to neighbours, and through a tunnel to machines behind a router. */
export class PodRoutes {
  readonly #options: PodRoutesOptions;
  readonly #task: DelayedTask;
  readonly #tunnel: Tunnel;
  readonly #stopListening: () => void;
  /** By the range of the node's pods. */
  #routes: ReadonlyMap<string, Peer> = new Map();
  /** Ranges without a way: each is said once. */
  readonly #lost = new Set<string>();
  #hasSaidTunnel = false;

  constructor(options: PodRoutesOptions) {
    this.#options = options;
    const { clock, log, nodes, network } = options;
    this.#tunnel = new Tunnel(network, options);
    const failed = (error: Error): void => log.warn("cannot update routes to other nodes' pods", { why: error.message });
    this.#task = new DelayedTask({ clock, onError: failed, rerunDelayMs: RECHECK_MS, run: () => this.#apply() });
    const changed = (): void => this.#task.scheduleAfter(GATHER_MS);
    const isMoved = (old: Node, now: Node): boolean => peersAt(old).map(textOf).join() !== peersAt(now).map(textOf).join();
    this.#stopListening = nodes.addHandlers({ add: changed, delete: changed, update: (old, now) => isMoved(old, now) && changed() });
  }
  stop(): void {
    this.#stopListening();
    this.#task.stop();
  }
  async remove(): Promise<void> {
    for (const peer of this.#routes.values()) await this.#close(peer, NO_PEERS);
    await this.#tunnel.remove();
  }

  async #apply(): Promise<boolean> {
    const wanted = this.#peers();
    const before = this.#routes;
    const made = new Map<string, Peer>();
    for (const [range, peer] of before) if (textOf(wanted.get(range)) !== textOf(peer)) await this.#close(peer, wanted);
    const routed = before.size === 0 ? new Set() : await this.#routedRanges();
    for (const [range, peer] of wanted) {
      if ((textOf(before.get(range)) === textOf(peer) && routed.has(range)) || (await this.#open(peer))) made.set(range, peer);
    }
    this.#routes = made;
    return wanted.size === 0;
  }
  /** The kernel drops the routes of a link that goes down, and network managers drop those that they do not know. */
  async #routedRanges(): Promise<ReadonlySet<string>> {
    const { stdout } = await this.#options.network.run(["ip", "route", "show", "table", "all"]);
    return new Set(stdout.split("\n").map((line) => line.slice(0, line.indexOf(" "))));
  }
  #peers(): ReadonlyMap<string, Peer> {
    const { nodes, address: own, second } = this.#options;
    const peers = nodes.lister.list().flatMap(peersAt);
    const reached = peers.filter((peer) => peer.address !== own && (second !== undefined || !isIpv6(peer)));
    return new Map(reached.map((peer) => [peer.range, peer]));
  }
  async #open(peer: Peer): Promise<boolean> {
    const { network, log } = this.#options;
    const { range, address } = peer;
    const isDirect =
      !isIpv6(peer) && (await network.try(["ip", "route", "replace", range, "via", address, "proto", ROUTE_PROTOCOL])).exitCode === 0;
    const failure = isDirect ? undefined : await this.#openTunnel(peer);
    if (failure === undefined) this.#lost.delete(range);
    else if (!this.#lost.has(range)) {
      this.#lost.add(range);
      const why = failure.message;
      log.warn("pods of another node are unreachable: its machine is in another network, and there is no tunnel to it", {
        range,
        address,
        why,
      });
    }
    return failure === undefined;
  }
  async #openTunnel(peer: Peer): Promise<Error | undefined> {
    const failure = await this.#tunnel.add(peer).then(
      () => undefined,
      (error: Error) => error,
    );
    if (failure === undefined && !this.#hasSaidTunnel) {
      this.#hasSaidTunnel = true;
      this.#options.log.info("using VXLAN to pods on other machines", { udpPort: PORT });
    }
    return failure;
  }
  async #close(peer: Peer, wanted: ReadonlyMap<string, Peer>): Promise<void> {
    await this.#options.network.try(["ip", "route", "delete", peer.range]);
    // Several nodes may be on one machine, and a node has a range of each family.
    const isMachineUsed = [...wanted.values()].some(({ address }) => address === peer.address);
    await this.#tunnel.forget(peer, { isMachineUsed });
  }
}

const NO_PEERS: ReadonlyMap<string, Peer> = new Map();
const textOf = (peer: Peer | undefined): string => (peer === undefined ? "" : `${peer.range} ${peer.address}`);
/** The ranges of a node's pods. Hollow nodes have addresses that do not exist. */
function peersAt(node: Node): readonly Peer[] {
  const address = node.status?.addresses?.find((one) => one.type === "InternalIP" && !one.address.includes(":"))?.address;
  if (address === undefined || isHollowNode(node)) return [];
  const { first, second } = podRangesOf(node);
  return [first ?? [], second ?? []].flat().map((range) => ({ ...range, address }));
}
