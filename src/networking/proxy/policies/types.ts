/** Seen from the pod that a policy selects. */
export type Way = "in" | "out";

export interface AddressBlock {
  readonly range: string;
  readonly except: readonly string[];
}
export type Peers =
  { readonly kind: "all" } | { readonly kind: "some"; readonly pods: readonly string[]; readonly blocks: readonly AddressBlock[] };

/** From `first` to `last`. */
export interface PortRange {
  readonly protocol: string;
  readonly first: number;
  readonly last: number;
}
/** A port with a name has another number in each pod. */
export interface NamedPlace {
  readonly address: string;
  readonly protocol: string;
  readonly port: number;
}
export type Ports =
  { readonly kind: "all" } | { readonly kind: "some"; readonly ranges: readonly PortRange[]; readonly places: readonly NamedPlace[] };

/** One rule of one policy: lets connections through that have one of the peers and one of the ports. */
export interface Gate {
  /** WAY.UID/INDEX: no other gate has it. Names of policies may be too long for a packet filter. */
  readonly name: string;
  readonly way: Way;
  readonly peers: Peers;
  readonly ports: Ports;
}
/** The names of a pod's gates; undefined: all may pass. */
export interface Guard extends Readonly<Record<Way, readonly string[] | undefined>> {
  readonly address: string;
}
export interface PolicyRules {
  readonly gates: readonly Gate[];
  readonly guards: readonly Guard[];
  /**
   * A pod that a policy selects is about to start, and its address is not known yet: until then no pod without a guard may speak, so that none is open
   * for a moment.
   */
  readonly isStarting: Readonly<Record<Way, boolean>>;
}
