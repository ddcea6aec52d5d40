import { endpointOf } from "../index.ts";
import { lookupAll } from "../lookup/index.ts";

/** Compares the ports of two URLs and the addresses of their hosts, but not their schemes. "unknown" means that a name does not resolve. */
export async function compareAddresses(firstUrl: string, secondUrl: string): Promise<"same" | "different" | "unknown"> {
  if (firstUrl === secondUrl) return "same";
  const [first, second] = [endpointOf(firstUrl), endpointOf(secondUrl)];
  if (first.kind !== "tcp" || second.kind !== "tcp" || first.port !== second.port) return "different";
  if (first.host === second.host) return "same";
  const [ofFirst, ofSecond] = await Promise.all([resolveHost(first.host), resolveHost(second.host)]);
  if (ofFirst.length === 0 || ofSecond.length === 0) return "unknown";
  return ofFirst.some((address) => ofSecond.includes(address)) ? "same" : "different";
}

async function resolveHost(host: string): Promise<readonly string[]> {
  const results = await lookupAll(host).catch(() => []);
  return results.map(({ address }) => address);
}
