import {
  type ClientFault,
  FAULT_KINDS,
  getFaultDefinition,
  type InjectionPoint,
  type Side,
  validateFault,
} from "../../../faults/table/index.js";

// Determines which faults the dashboard's form offers for a client. Each fault's definition specifies the APIs that
// support it, the parameter that it needs, and the point in a request at which it triggers.

/** Holds the values of the form above the buttons. */
export interface FormValues {
  readonly user: string;
  /** Selects the Kubernetes API or the etcd API. */
  readonly side: Side;
  /** An empty target means all resources or keys. */
  readonly target: string;
  readonly delayMs: number;
  /** The duration of the fault. If it is 0, the fault lasts until the user removes it. */
  readonly forMs: number;
}

/**
 * Maps a fault's injection point to the heading under which it is listed. Connection
 * faults are not offered, because they need a dedicated port for the client.
 */
const GROUP_BY_TRIGGER: Readonly<Record<InjectionPoint, string | undefined>> = {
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

/** Returns the faults for the selected API, grouped by heading. Each includes the form values that apply to it. */
export function availableFaults({
  user,
  side,
  target,
  delayMs,
  forMs,
}: FormValues): readonly (readonly [string, readonly ClientFault[]])[] {
  // A definition has a description for each API (`side`) that supports the fault.
  const faults = FAULT_KINDS.filter((kind) => getFaultDefinition(kind)[side] !== undefined).map((kind): ClientFault => {
    const { extraParameter } = getFaultDefinition(kind);
    const fault = { kind, side, user, ...(extraParameter === "delay" && { delayMs }), ...(forMs > 0 && { forMs }) };
    // The revision is only a placeholder for validation. The server fills in the real one.
    const acceptsTarget = validateFault({ ...fault, target, ...(extraParameter === "revision" && { revision: 1 }) }) === undefined;
    return target !== "" && acceptsTarget ? { ...fault, target } : fault;
  });
  return [...new Set(Object.values(GROUP_BY_TRIGGER))]
    .filter((group) => group !== undefined)
    .map((group) => [group, faults.filter(({ kind }) => GROUP_BY_TRIGGER[getFaultDefinition(kind).injectionPoint] === group)] as const)
    .filter(([, groupFaults]) => groupFaults.length > 0);
}
