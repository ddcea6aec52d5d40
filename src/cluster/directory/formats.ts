import { REQUEST_BYTES_SETTING_MAX } from "../limits/index.ts";
import type { ClusterSpec, Provenance } from "../settings/index.ts";
import { CLUSTER_WIDE_SETTINGS, STORE } from "../settings/index.ts";
import type { NodeGroup, NodeRange } from "./node-groups.ts";
import type { ClusterProcess, DirectoryRef } from "./process-state.ts";

/** The formats of cluster.json that this release reads. */
export type ClusterFormat = 1 | 2;
/** The format that this release writes. Both have the same fields. */
export const NEWEST_FORMAT: ClusterFormat = 2;

const SPEC_KEYS = new Set(["name", "loops", "masters", "store", "apiBindHost", "storeBindHost", ...Object.keys(CLUSTER_WIDE_SETTINGS)]);
const STORE_KEYS = new Set(Object.keys(STORE));

/** Why a file of a later release cannot be used; undefined when it can. A setting that is not known is never ignored. */
export function refuseLaterFormat({
  formatVersion,
  spec = {},
}: {
  readonly formatVersion?: unknown;
  readonly spec?: object;
}): string | undefined {
  if (typeof formatVersion !== "number" || formatVersion > NEWEST_FORMAT)
    return `has format ${formatVersion}; this release reads up to ${NEWEST_FORMAT}`;
  const unknown = [
    ...Object.keys(spec).filter((key) => !SPEC_KEYS.has(key)),
    ...Object.keys((spec as Partial<ClusterSpec>).store ?? {}).filter((key) => !STORE_KEYS.has(key)),
  ];
  return unknown.length === 0 ? undefined : `has settings that this release does not know: ${unknown.join(", ")}`;
}

/** Releases before 0.4.0 stored any maxRequest, though a request larger than an entry of the log ended the member. */
export function requestLimitWarning({ requestBytesMax }: ClusterSpec["store"]): string | undefined {
  if (requestBytesMax <= REQUEST_BYTES_SETTING_MAX) return undefined;
  return `maxRequest is ${requestBytesMax}, but the largest entry of the log has ${REQUEST_BYTES_SETTING_MAX} bytes: that limit applies`;
}

export interface MasterProcess extends ClusterProcess {
  readonly name: string;
  readonly socket: string;
}

/** What runs in a data directory, and with which ports: written by each command that starts or ends processes there. */
export interface ClusterFile {
  readonly formatVersion: ClusterFormat;
  readonly spec: ClusterSpec;
  /** Where the specification came from, as text for messages. */
  readonly origin: string;
  /** The command that runs the masters. Files of releases before 0.5.0 lack it. */
  readonly startedBy?: "up" | "master";
  /** Files of releases before 0.5.0 lack this. */
  readonly provenance?: Provenance | undefined;
  /** The directory in which masters last started. Absent in files of releases before 0.6.0. */
  readonly directory?: DirectoryRef;
  /** The directory of which this one is a copy, until masters have started here. It is derived when the file is read, and not stored. */
  readonly copiedFrom?: string;
  /** The recording that this cluster replays. */
  readonly recording?: string;
  /** Where the dashboard was put at the last start. */
  readonly dashboard?: string;
  /** `up` while it is attached to its masters. */
  readonly supervisor?: ClusterProcess & { readonly socket: string; readonly restart: boolean };
  /** This has a key of its own, because earlier releases would send start requests to a `supervisor` without naming their program. */
  readonly detachedSupervisor?: ClusterProcess & { readonly socket: string };
  readonly masters: readonly MasterProcess[];
  /** Processes of components that do not run in masters. The name is from when hollow nodes were the only ones. */
  readonly nodes?: readonly ComponentProcess[];
  /** Nodes that start beside those of the specification: `node add` puts them here. */
  readonly addedNodes?: readonly NodeGroup[];
  /** The numbers of the hollow nodes that `trimast remove` has removed. Their names are not used again. */
  readonly removedNodes?: readonly number[];
  /** Masters that `resize` has removed or is about to add. Their folders belong to the cluster, and they return at the same addresses. */
  readonly spareMasters?: readonly SpareMaster[];
  /** The number of masters that an unfinished `resize` was given. */
  readonly resizingTo?: number;
}

/** Only addresses are kept, because the other settings may change before the master returns. */
export interface SpareMaster {
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly apiUrl?: string;
}

/** The range: of the hollow nodes that it carries. */
export interface ComponentProcess extends ClusterProcess, Partial<NodeRange> {
  readonly name: string;
}
