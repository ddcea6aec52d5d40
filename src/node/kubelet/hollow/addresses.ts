import type { Pod } from "../../../kube/api/index.ts";
import { HOLLOW_ADDRESSES, hollowAddress } from "../../../kube/meta/index.ts";
import { POD_CAPACITY } from "./limits.ts";

/** Assigns unique pod addresses. Other processes serve other nodes, and an earlier process may have left pods behind. */
export class PodAddresses {
  readonly #used = new Map<string, string>();
  #at: number;
  /** `first`: the address of the process's first node, so that processes start at different addresses. */
  constructor(first: string) {
    const [, , high = 0, low = 0] = first.split(".").map(Number);
    this.#at = ((high << 8) + low) * POD_CAPACITY;
  }
  /** Registers the address of a pod that already has one. */
  take({ metadata, status }: Pod): void {
    if (status?.podIP !== undefined) this.#used.set(status.podIP, metadata.uid);
  }
  release({ metadata, status }: Pod): void {
    const ip = status?.podIP ?? "";
    if (this.#used.get(ip) === metadata.uid) this.#used.delete(ip);
  }
  next(): string {
    for (let tries = 0; tries < HOLLOW_ADDRESSES; tries++) {
      const ip = hollowAddress(++this.#at % HOLLOW_ADDRESSES);
      if (!this.#used.has(ip)) return ip;
    }
    throw new Error("all addresses of pods are in use");
  }
}
