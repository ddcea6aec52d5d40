import { basename, dirname } from "node:path";
import { runProgram } from "../../lib/host/programs/index.ts";
import { type Listener, ManagedNftTable, type NodeNetwork, openMachinePort } from "../../networking/network/index.ts";
import { CriError, type PortMapping } from "../cri/api/index.ts";
import { holdPorts } from "./held-ports.ts";
import { forwardsOf, hostPortRules, secondHostPortRules } from "./host-ports.ts";

export interface PodLink {
  /** The pod's. */
  readonly id: string;
  readonly address: string;
  readonly gateway: string;
  /** The pod's IPv6 address and gateway. */
  readonly second?: { readonly address: string; readonly gateway: string };
  /** File of the pod's network namespace. */
  readonly namespace: string;
  readonly ports: readonly PortMapping[];
}

interface HostPorts extends Pick<PodLink, "id" | "ports"> {
  /** This is undefined for a pod in the node's network. */
  readonly address: string | undefined;
  readonly secondAddress: string | undefined;
}

/** Interfaces' names have at most 15 characters. */
const linkName = (podId: string): string => `tri${podId.slice(0, 12)}`;

/**
 * Links between pods and their node. No bridge: each pod has a pair of interfaces and a route of its own, so all its traffic passes the node's packet
 * filter, also between two pods of one node.
 */
export class PodNetwork {
  readonly #node: NodeNetwork;
  /** Group of the links, by which the packet filter knows this node's pods. */
  readonly #group: number;
  /** Ports of the machine, by the pod's id: relays where the node's network is another one, and held for the packet filter where it is the machine's. */
  readonly #machinePorts = new Map<string, readonly Listener[]>();
  /** Holds the rules for host ports by pod ID. */
  readonly #tables = new Map<string, readonly ManagedNftTable[]>();
  #forwards = false;
  #forwardsSecond = false;
  constructor(node: NodeNetwork, group: number) {
    this.#node = node;
    this.#group = group;
  }

  get tables(): readonly ManagedNftTable[] {
    return [...this.#tables.values()].flat();
  }

  /** Restores the host ports of a pod that an earlier process created. A port that another program has taken meanwhile is not held. */
  async resume(pod: HostPorts): Promise<void> {
    const { id, ports } = pod;
    const hasIpv6 = pod.secondAddress !== undefined;
    // A table that cannot be written now is repaired later.
    await this.#writeRules(pod).catch(() => {});
    if (!this.#node.isMachine || this.#machinePorts.has(id)) return;
    const held = ports.map((port) => holdPorts({ ports: [port], hasIpv6, network: this.#node }).catch(() => []));
    this.#machinePorts.set(id, (await Promise.all(held)).flat());
  }

  async connect({ id, address, gateway, second, namespace, ports }: PodLink): Promise<void> {
    const link = linkName(id);
    // Before anything is made: the pod cannot start without its ports.
    if (this.#node.isMachine) this.#machinePorts.set(id, await holdPorts({ ports, hasIpv6: second !== undefined, network: this.#node }));
    await this.#enableForwarding();
    if (second !== undefined) await this.#enableSecondForwarding();
    const commands = [
      // A batch splits its lines at blanks and ends them at "#", and the data directory's path may contain both.
      `link add ${link} type veth peer name eth0 netns ./${basename(namespace)}`,
      `address add ${gateway}/32 dev ${link}`,
      `link set ${link} group ${this.#group} up`,
      `route replace ${address}/32 dev ${link}`,
      // No other machine can have these, so the check for duplicates, which costs a second, is skipped.
      ...(second === undefined
        ? []
        : [`address add ${second.gateway}/128 dev ${link} nodad`, `route replace ${second.address}/128 dev ${link}`]),
    ];
    await this.#node.run(["ip", "-batch", "-"], { input: lines(commands), cwd: dirname(namespace) });
    await runProgram("nsenter", [`--net=${namespace}`, "ip", "-batch", "-"], {
      input: lines([
        "link set lo up",
        `address add ${address}/32 dev eth0`,
        "link set eth0 up",
        `route add ${gateway} dev eth0`,
        `route add default via ${gateway} dev eth0`,
        ...(second === undefined
          ? []
          : [
              `address add ${second.address}/128 dev eth0 nodad`,
              `route add ${second.gateway} dev eth0`,
              `route add default via ${second.gateway} dev eth0`,
            ]),
      ]),
    });
    await this.#writeRules({ id, address, secondAddress: second?.address, ports });
    // The kernel drops packets from loopback addresses on other links unless it is told not to.
    if (forwardsOf(ports).length > 0) await this.#set(`conf/${link}/route_localnet`);
    if (!this.#node.isMachine) this.#machinePorts.set(id, await this.#openMachinePorts(address, ports));
  }
  /** The route goes with the link. */
  async disconnect(podId: string, ports: readonly PortMapping[]): Promise<void> {
    for (const listener of this.#machinePorts.get(podId) ?? []) listener.close();
    this.#machinePorts.delete(podId);
    for (const table of this.#tables.get(podId) ?? []) await table.remove();
    const wereKnown = this.#tables.delete(podId);
    await this.#node.try(["ip", "link", "delete", linkName(podId)]);
    if (wereKnown || !ports.some(({ hostPort }) => hostPort > 0)) return;
    for (const family of ["ip", "ip6"]) await this.#node.try(["nft", "delete", "table", family, linkName(podId)]);
  }

  async #openMachinePorts(address: string, ports: readonly PortMapping[]): Promise<readonly Listener[]> {
    const open: Listener[] = [];
    for (const { protocol, hostIp, hostPort, containerPort } of forwardsOf(ports)) {
      if (protocol === "SCTP") continue;
      const at = { address: hostIp === "" ? "0.0.0.0" : hostIp, port: hostPort };
      const listener = await openMachinePort(this.#node, at, { address, port: containerPort }, protocol === "UDP" ? "udp" : "tcp").catch(
        (error: Error) => {
          for (const opened of open) opened.close();
          throw new CriError("unavailable", `port ${hostPort} of this machine cannot be opened: ${error.message}`, { cause: error });
        },
      );
      open.push(listener);
    }
    return open;
  }
  async #writeRules({ id, address, secondAddress, ports }: HostPorts): Promise<void> {
    const table = linkName(id);
    const byFamily = {
      ip: address && hostPortRules({ table, address, ports }),
      ip6: secondAddress && secondHostPortRules({ table, address: secondAddress, ports }),
    };
    const all = Object.entries(byFamily).flatMap(([family, rules]) =>
      rules ? [{ kept: new ManagedNftTable(this.#node, `${family} ${table}`), rules }] : [],
    );
    this.#tables.set(
      id,
      all.map(({ kept }) => kept),
    );
    await Promise.all(all.map(({ kept, rules }) => kept.write(() => `add table ${kept.id}\ndelete table ${kept.id}\n${rules}`)));
  }
  /** A node is a router between its pods. */
  async #enableForwarding(): Promise<void> {
    if (this.#forwards) return;
    await this.#set("ip_forward");
    this.#forwards = true;
  }
  async #enableSecondForwarding(): Promise<void> {
    if (this.#forwardsSecond) return;
    await this.#node.run(["sh", "-c", FORWARD_IPV6]);
    this.#forwardsSecond = true;
  }
  /** The file shows the network of the process that opens it, so another process may have to. */
  async #set(setting: string): Promise<void> {
    await this.#node.run(["tee", `/proc/sys/net/ipv4/${setting}`], { input: "1" });
  }
}

/** A router ignores what other routers announce, unless it is told not to: a machine would lose its own way to the world. */
const FORWARD_IPV6 = `cd /proc/sys/net/ipv6/conf && [ "$(cat all/forwarding)" = 1 ] || {
  for file in */accept_ra; do [ "$(cat "$file")" != 1 ] || echo 2 > "$file"; done
  echo 1 > all/forwarding
}`;
const lines = (commands: readonly string[]): string => commands.map((command) => `${command}\n`).join("");
