import type { ServiceRule } from "./types.ts";

/** Ports of the machine that belong to the cluster's masters, at all of its own addresses. */
export interface SparedPorts {
  readonly addresses: ReadonlySet<string>;
  readonly ports: readonly number[];
}

/**
 * Removes from a rule the addresses and ports that would capture connections to masters on this machine. In Kubernetes, the right to create
 * services is enough to capture them with `externalIPs`.
 */
export function withoutSpared(rule: ServiceRule, { addresses, ports }: SparedPorts): ServiceRule {
  if (rule.protocol !== "tcp") return rule;
  const takesPort = ports.includes(rule.port) && [...rule.externalIps, ...rule.balancerIps].some((ip) => addresses.has(ip));
  const takesNodePort = rule.nodePort !== undefined && ports.includes(rule.nodePort);
  if (!takesPort && !takesNodePort) return rule;
  return {
    ...rule,
    externalIps: takesPort ? rule.externalIps.filter((ip) => !addresses.has(ip)) : rule.externalIps,
    balancerIps: takesPort ? rule.balancerIps.filter((ip) => !addresses.has(ip)) : rule.balancerIps,
    nodePort: takesNodePort ? undefined : rule.nodePort,
  };
}
