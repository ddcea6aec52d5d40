import type { NodeNetwork } from "../network/index.js";
import { type Backend, familyOf, type ServiceRule } from "./rules/index.js";

/** Removed in one go; more than that wait for the kernel to forget them. */
const FLOWS_MAX = 256;

interface Flow {
  /** undefined: any of the node's, at a node port. */
  readonly address: string | undefined;
  readonly port: number;
  readonly backend: Backend;
}
function flowsOf({ clusterIp, externalIps, balancerIps, port, nodePort, inside, outside, outsideFromHere }: ServiceRule): readonly Flow[] {
  const fronts = [
    ...[clusterIp, ...externalIps, ...balancerIps].map((address) => ({ address, port })),
    ...(nodePort === undefined ? [] : [{ address: undefined, port: nodePort }]),
  ];
  const backends = [inside, outside, outsideFromHere].flatMap((target) => (target.kind === "to" ? target.backends : []));
  return backends.flatMap((backend) => fronts.map((front) => ({ ...front, backend })));
}
function udpFlows(rules: readonly ServiceRule[]): ReadonlyMap<string, Flow> {
  const flows = rules.filter(({ protocol }) => protocol === "udp").flatMap(flowsOf);
  return new Map(flows.map((flow) => [`${flow.address} ${flow.port} ${flow.backend.address} ${flow.backend.port}`, flow]));
}

export function staleFlows(before: readonly ServiceRule[], now: readonly ServiceRule[]): readonly Flow[] {
  const living = udpFlows(now);
  return [...udpFlows(before)].filter(([key]) => !living.has(key)).map(([, flow]) => flow);
}

/**
 * The kernel goes on sending a client's packets to where the first one went. UDP clients do not notice a lost backend, so its flows are
 * forgotten here. Without `conntrack` they last for as long as the client speaks.
 */
export async function forgetFlows(network: NodeNetwork, flows: readonly Flow[]): Promise<void> {
  for (const { address, port, backend } of flows.slice(0, FLOWS_MAX)) {
    const family = familyOf(backend.address).toLowerCase();
    const front = [...(address === undefined ? [] : ["--orig-dst", address]), "--orig-port-dst", `${port}`];
    const reply = ["--reply-src", backend.address, "--reply-port-src", `${backend.port}`];
    const command = ["conntrack", "--delete", "--family", family, "--proto", "udp", ...front, ...reply];
    const result = await network.try(command).catch(() => undefined);
    if (result === undefined) return;
  }
}
