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

/** Faults of connections need a port for one client, which masters do not have. */
const GROUPS: Readonly<Record<Moment, string | undefined>> = {
  watch: "Watches and lists",
  list: "Watches and lists",
  read: "Reads",
  page: "Reads",
  discovery: "Reads",
  write: "Writes",
  "stored write": "Writes",
  renewal: "Leases and leaders",
  call: "Leases and leaders",
  token: "Logins",
  connection: undefined,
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
  return [...new Set(Object.values(GROUPS))]
    .filter((group) => group !== undefined)
    .map((group) => [group, faults.filter(({ kind }) => GROUPS[rowOf(kind).at] === group)] as const)
    .filter(([, some]) => some.length > 0);
}
