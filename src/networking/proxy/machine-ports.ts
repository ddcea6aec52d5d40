import type { Clock, Log } from "../../lib/host/index.ts";
import { type NodeNetwork, openMachinePort } from "../network/index.ts";
import { OpenPorts } from "./open-ports.ts";
import type { ServiceRule } from "./rules/index.ts";

export interface MachinePortsOptions {
  readonly network: NodeNetwork;
  /** The node's address, in both networks. */
  readonly address: string;
  readonly clock: Clock;
  readonly log: Log;
  /** Another program has the node port of this rule. */
  taken(rule: ServiceRule, why: string): void;
}
const PROTOCOLS = ["tcp", "udp"] as const;

/** Node ports that a packet filter does not carry: at the loopback, and all where the node's network is not the machine's. */
export class MachinePorts {
  readonly #open: Readonly<Record<(typeof PROTOCOLS)[number], OpenPorts>>;
  #rules: readonly ServiceRule[] = [];
  constructor({ network, address, taken, ...options }: MachinePortsOptions) {
    const at = network.isMachine ? "127.0.0.1" : "0.0.0.0";
    const ports = (protocol: "tcp" | "udp"): OpenPorts =>
      new OpenPorts({
        ...options,
        failure: "a node port cannot be opened on this machine",
        failed: (port, why) => {
          const rule = this.#rules.find((one) => one.protocol === protocol && one.nodePort === port);
          if (rule !== undefined) taken(rule, why);
        },
        open: (port) => openMachinePort(network, { address: at, port }, { address, port }, protocol),
      });
    this.#open = { tcp: ports("tcp"), udp: ports("udp") };
  }
  set(rules: readonly ServiceRule[]): void {
    this.#rules = rules;
    for (const protocol of PROTOCOLS)
      this.#open[protocol].set(rules.flatMap((rule) => (rule.protocol === protocol && rule.nodePort !== undefined ? [rule.nodePort] : [])));
  }
  close(): void {
    for (const protocol of PROTOCOLS) this.#open[protocol].close();
  }
}
