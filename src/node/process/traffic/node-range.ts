import { BlockList } from "node:net";
import type { Node } from "../../../kube/api/index.ts";
import type { Informer } from "../../../kube/client/index.ts";
import { addressNumber, parseRange, parseSecondRange } from "../../containers/index.ts";

export interface PodRange {
  /** 10.244.3.0/24 */
  readonly range: string;
  /** The node's own address there. */
  readonly gateway: string;
}
export interface NodeRange extends PodRange {
  readonly node: Node;
  /** Range of the pods' IPv6 addresses; undefined: they have none. */
  readonly second: PodRange | undefined;
  isOwnPod(address: string): boolean;
}

/** Resolves when the cluster has given the node a range for its pods. */
export async function findNodeRange(nodes: Informer<Node>, name: string, { hasIpv6 }: { readonly hasIpv6: boolean }): Promise<NodeRange> {
  const node = await new Promise<Node>((resolve) => {
    const look = (one: Node): void => {
      if (one.metadata.name === name && one.spec?.podCIDR !== undefined) resolve(one);
    };
    nodes.addHandlers({ add: look, update: (_, one) => look(one) });
  });
  const { first, second } = podRangesOf(node);
  if (first === undefined) throw new Error(`${node.spec?.podCIDR} is not a range of IPv4 addresses for pods`);
  if (!hasIpv6 || second === undefined) return { ...first, node, second: undefined, isOwnPod: rangeTest(first.range) };
  const [isFirst, isSecond] = [rangeTest(first.range), rangeTest(second.range)];
  return { ...first, node, second, isOwnPod: (address) => (address.includes(":") ? isSecond(address) : isFirst(address)) };
}
/** One of each family. */
export function podRangesOf({ spec }: Node): { readonly first: PodRange | undefined; readonly second: PodRange | undefined } {
  const cidrs = spec?.podCIDRs ?? [spec?.podCIDR ?? ""];
  const find = (parse: (range: string) => { readonly gateway: string } | undefined): PodRange | undefined =>
    cidrs.flatMap((range) => ({ range, gateway: parse(range)?.gateway ?? "" })).find(({ gateway }) => gateway !== "");
  return { first: find(parseRange), second: find(parseSecondRange) };
}
/** The range is read once: proxies test all endpoints of the cluster. */
export function rangeTest(range: string): (address: string) => boolean {
  if (range.includes(":")) return secondTest(range);
  const { first, last } = parseRange(range) ?? { first: 1, last: 0 };
  return (address) => {
    const number = addressNumber(address);
    return number >= first - 1 && number <= last;
  };
}
function secondTest(range: string): (address: string) => boolean {
  const [network = "", bits = ""] = range.split("/");
  const list = new BlockList();
  list.addSubnet(network, Number(bits), "ipv6");
  return (address) => address.includes(":") && list.check(address, "ipv6");
}
