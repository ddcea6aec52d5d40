import { type ClientFault, FAULT_KINDS, getFaultDefinition, type Moment, type Side, validateFault } from "../../../faults/table/index.js";

// Determines which faults the dashboard's fault form offers for a client. The fault table says for each kind on which
// side (Kubernetes API or etcd API) it is available, which parameter it needs, and at which `Moment` of a request it
// strikes.

/** Holds the values of the form above the buttons. */
export interface FormValues {
  readonly user: string;
  readonly side: Side;
  /** An empty target means all resources or keys. */
  readonly target: string;
  readonly delayMs: number;
  /** The fault lasts this long, or until it is healed if this is 0. */
  readonly forMs: number;
}

/** Connection faults have no group: they need a dedicated port for the client, which masters do not provide. */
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

/** Returns the side's faults by group. Each includes those values of the form that it accepts. */
export function availableFaults({
  user,
  side,
  target,
  delayMs,
  forMs,
}: FormValues): readonly (readonly [string, readonly ClientFault[]])[] {
  const faults = FAULT_KINDS.filter((kind) => getFaultDefinition(kind)[side] !== undefined).map((kind): ClientFault => {
    const { needs } = getFaultDefinition(kind);
    const fault = { kind, side, user, ...(needs === "delay" && { delayMs }), ...(forMs > 0 && { forMs }) };
    // The revision is only a placeholder for validation. The master fills in the store's revision.
    const acceptsTarget = validateFault({ ...fault, target, ...(needs === "revision" && { revision: 1 }) }) === undefined;
    return target !== "" && acceptsTarget ? { ...fault, target } : fault;
  });
  return [...new Set(Object.values(GROUPS))]
    .filter((group) => group !== undefined)
    .map((group) => [group, faults.filter(({ kind }) => GROUPS[getFaultDefinition(kind).at] === group)] as const)
    .filter(([, groupFaults]) => groupFaults.length > 0);
}
