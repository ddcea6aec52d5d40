import { type ClientFault, FAULT_KINDS, type Moment, problemOf, rowOf, type Side } from "../../../faults/table/index.js";

/** What the form above the buttons says. */
export interface Choice {
  readonly user: string;
  readonly side: Side;
  /** "": all resources or keys. */
  readonly target: string;
  readonly delayMs: number;
  /** 0: no limit. */
  readonly forMs: number;
}

const GROUPS: Readonly<Record<Moment, string>> = {
  watch: "Watches and lists",
  list: "Watches and lists",
  write: "Writes",
  "stored write": "Writes",
  renewal: "Leases and leaders",
  call: "Leases and leaders",
};

/** Every fault of the table that the side has, by group, each with as much of the choice as it takes. */
export function offersFor({ user, side, target, delayMs, forMs }: Choice): readonly (readonly [string, readonly ClientFault[]])[] {
  const faults = FAULT_KINDS.filter((kind) => rowOf(kind)[side] !== undefined).map((kind): ClientFault => {
    const { needs } = rowOf(kind);
    const fault = { kind, side, user, ...(needs === "delay" && { delayMs }), ...(forMs > 0 && { forMs }) };
    // The master adds the store's revision.
    const takesTarget = problemOf({ ...fault, target, ...(needs === "revision" && { revision: 1 }) }) === undefined;
    return target !== "" && takesTarget ? { ...fault, target } : fault;
  });
  return [...new Set(Object.values(GROUPS))].map((group) => [group, faults.filter(({ kind }) => GROUPS[rowOf(kind).at] === group)]);
}
