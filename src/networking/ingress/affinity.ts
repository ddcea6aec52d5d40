import type { Clock } from "../../lib/host/index.ts";
import type { AddressAndPort } from "../network/index.ts";
import type { ServiceRule } from "../proxy/rules/index.ts";

/** At most this many clients are remembered for all Services together. Beyond that, the least recently seen one is evicted. */
const CLIENTS_MAX = 65_535;

/** Makes the ingress proxy send each client to the same endpoint of a Service that has `sessionAffinity: ClientIP`. */
export class SessionAffinity {
  readonly #clock: Clock;
  /** The least recently used entry comes first. */
  readonly #clients = new Map<string, { readonly endpoint: AddressAndPort; readonly usedMs: number }>();
  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Returns the client's last endpoint if it is still a candidate, and otherwise `fallback`. */
  choose(
    rule: Pick<ServiceRule, "name" | "affinitySeconds">,
    client: string,
    candidates: readonly AddressAndPort[],
    fallback: AddressAndPort,
  ): AddressAndPort {
    const key = `${rule.name} ${client}`;
    const nowMs = this.#clock.monotonicMs();
    const existing = this.#clients.get(key);
    const last = existing !== undefined && nowMs - existing.usedMs < rule.affinitySeconds * 1_000 ? existing.endpoint : undefined;
    const endpoint = candidates.find(({ address, port }) => address === last?.address && port === last.port) ?? fallback;
    this.#clients.delete(key);
    this.#clients.set(key, { endpoint, usedMs: nowMs });
    if (this.#clients.size > CLIENTS_MAX) this.#clients.delete(this.#clients.keys().next().value ?? "");
    return endpoint;
  }
}
