import type { ClientsView } from "../../../faults/conduct/index.ts";
import type { ClientFault } from "../../../faults/table/index.ts";
import { formatExactDuration } from "../../../lib/base/words/index.ts";

// Types that the dashboard's server and its Clients page share. That page shows the programs that use the Kubernetes
// API or the etcd API, and injects faults into their requests.

/** One update that the server streams to the page. It lists the clients of all control-plane processes ("masters") on this machine. */
export interface ClientsFrame extends ClientsView {
  readonly atMs: number;
  /** True if the cluster is replaying a recording, in which case no faults can be injected. */
  readonly isReplay: boolean;
  /** The running masters that do not apply a fault, by the ID of the fault. */
  readonly missingOn?: Readonly<Record<string, readonly string[]>>;
}

/** The path is below `/trimast/masters/`, so that injecting faults needs the same RBAC permission as killing a master. */
export const CLIENT_FAULTS_PATH = "/trimast/masters/all/client-faults";
/** The body of a POST to `CLIENT_FAULTS_PATH`. The action (`act`) either starts injecting a fault, or ends the fault with the given ID. */
export type FaultCommand =
  /** With `onlyIfHarmless`, a fault that would stop writes is refused with that warning. */
  { readonly act: "set"; readonly fault: ClientFault; readonly onlyIfHarmless?: boolean } | { readonly act: "end"; readonly id: string };

/** Returns the arguments of `trimast fault` that set this fault. `extraFlags` holds additional flags that are not part of the fault. */
export function toFaultCliArguments(fault: ClientFault, extraFlags: readonly string[]): readonly string[] {
  // `side` is "api" for a fault in the Kubernetes API, and "store" for one in the etcd API.
  const { kind, side, user, target, verb, name, skip, times, revision, delayMs, forMs } = fault;
  const formatDuration = (ms: number | undefined): string | undefined =>
    ms === undefined ? undefined : formatExactDuration(Math.ceil(ms));
  const values = { user, verb, object: name, skip, times, revision, for: formatDuration(forMs) };
  const flags = Object.entries(values).flatMap(([flag, value]) => (value === undefined ? [] : [`--${flag}=${value}`]));
  const positionals = [kind, target, formatDuration(delayMs)].filter((word) => word !== undefined);
  return [...flags, ...(side === "store" ? ["--store"] : []), ...extraFlags, ...(target?.startsWith("-") ? ["--"] : []), ...positionals];
}
