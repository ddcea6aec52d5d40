import type { ServiceRule, Target } from "../../../src/networking/proxy/rules/index.ts";

/** A new connection, by where it comes from. */
export interface Packet {
  readonly from: "node" | "pod" | "world";
  readonly to: string;
  readonly port: number;
}
/** Addresses that may answer; or none does. */
export type Fate = readonly string[] | "refused" | "silence";

/** Follows a packet through the rules, as their types promise it: what a data plane does has to agree. `nearRange`: where the node and the world have their addresses. */
export function trace(rules: readonly ServiceRule[], { from, to, port }: Packet, nodeAddress: string, nearRange: string): Fate {
  const inside = rules.find((rule) => rule.clusterIp === to && rule.port === port);
  if (inside !== undefined) return fateOf(inside.inside);
  if (rules.some(({ clusterIp }) => clusterIp === to)) return "refused";
  const balanced = rules.find((rule) => rule.balancerIps.includes(to) && rule.port === port);
  const outside =
    balanced ??
    rules.find((rule) => rule.externalIps.includes(to) && rule.port === port) ??
    rules.find((rule) => to === nodeAddress && rule.nodePort === port);
  if (outside === undefined) return "refused";
  const fromHere = fateOf(outside.outsideFromHere);
  // A service without endpoints refuses all sources alike.
  if (fromHere === "refused") return fromHere;
  if (balanced !== undefined && outside.sourceRanges.length > 0 && !(from !== "pod" && outside.sourceRanges.includes(nearRange)))
    return "silence";
  return from === "world" && outside.keepsClient ? fateOf(outside.outside) : fromHere;
}
const fateOf = (target: Target): Fate => {
  if (target.kind === "to") return target.backends.map(({ address }) => address);
  return target.kind === "drop" ? "silence" : "refused";
};
