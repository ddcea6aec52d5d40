import type { ServiceRule } from "./rules/index.ts";

/** All that a node has to carry out. */
export interface DesiredTraffic {
  readonly rules: readonly ServiceRule[];
  /** Ranges of service addresses, and of all nodes' pods. */
  readonly ranges: { readonly services: readonly string[]; readonly pods: readonly string[] };
}
/** Carries rules out. Each call replaces what the last one asked for; connections that stand go on. */
export interface DataPlane {
  /** It has a listener for each port, so one plane in a network does for all nodes there. A packet filter leaves node ports at the loopback's addresses
   *  alone: it cannot send those connections to pods on other machines. */
  readonly listens: boolean;
  apply(traffic: DesiredTraffic): Promise<void>;
  /** Leaves nothing behind. */
  remove(): Promise<void>;
}
