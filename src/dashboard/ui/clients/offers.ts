import {
  type ClientFault,
  FAULT_KINDS,
  getFaultDefinition,
  type InjectionPoint,
  type Side,
  validateFault,
} from "../../../faults/table/index.ts";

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
const HEADINGS: Readonly<Record<InjectionPoint, string | undefined>> = {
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

/** Returns the faults for the selected API, grouped by heading. */
export function availableFaults(values: FormValues): readonly (readonly [string, readonly ClientFault[]])[] {
  const isSupported = (kind: ClientFault["kind"]): boolean => getFaultDefinition(kind)[values.side] !== undefined;
  const faults = FAULT_KINDS.filter(isSupported).map((kind) => buildFault(kind, values));
  const headings = [...new Set(Object.values(HEADINGS))].filter((heading) => heading !== undefined);
  return headings
    .map((heading) => [heading, faults.filter((fault) => getHeading(fault) === heading)] as const)
    .filter(([, group]) => group.length > 0);
}

const getHeading = ({ kind }: ClientFault): string | undefined => HEADINGS[getFaultDefinition(kind).injectionPoint];

/** Builds a fault from those of the form's values that apply to its kind. */
function buildFault(kind: ClientFault["kind"], { user, side, target, delayMs, forMs }: FormValues): ClientFault {
  const { extraParameter } = getFaultDefinition(kind);
  const fault = { kind, side, user, ...(extraParameter === "delay" && { delayMs }), ...(forMs > 0 && { forMs }) };
  // The target is included only if the fault is valid with it. Any revision will do for that check: the server fills in the real one.
  const problemWithTarget = validateFault({ ...fault, target, ...(extraParameter === "revision" && { revision: 1 }) });
  return target !== "" && problemWithTarget === undefined ? { ...fault, target } : fault;
}
