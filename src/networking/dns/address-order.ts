import { randomInt } from "node:crypto";
import type { Answer, ResourceRecord } from "./message/index.ts";

/** Orders of one answer that are kept: enough for clients that take the first address to spread. */
const ORDERS_MAX = 8;
const isAddress = ({ kind }: ResourceRecord): boolean => kind === "A" || kind === "AAAA";

/** In how many orders an answer is worth keeping. */
export const ordersOf = ({ answers }: Answer): number => Math.min(ORDERS_MAX, Math.max(1, answers.filter(isAddress).length));

/**
 * The same answer with its addresses in another order: many clients take the first one, and would all meet the same pod. Aliases stay before the
 * addresses that they lead to. As CoreDNS with its `loadbalance`, which Kubernetes' installers turn on.
 */
export function reordered(answer: Answer): Answer {
  const addresses = answer.answers.filter(isAddress);
  if (addresses.length < 2) return answer;
  for (let left = addresses.length; left > 1; left--) {
    const [chosen, last] = [randomInt(left), left - 1];
    [addresses[chosen], addresses[last]] = [addresses[last] as ResourceRecord, addresses[chosen] as ResourceRecord];
  }
  return { ...answer, answers: [...answer.answers.filter((record) => !isAddress(record)), ...addresses] };
}
