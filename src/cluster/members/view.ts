import type { FailedNode, MasterStatus } from "../control/index.ts";
import type { ClusterFile, MasterProcess } from "../directory/index.ts";
import type { NodeView } from "../processes/index.ts";

// These types describe a cluster's state as seen from this machine. Commands such as `trimast status` build the view from cluster.json,
// the local processes and the members' status reports. A master is a control-plane process, and runs one member of the store's Raft
// cluster.

export interface Quorum {
  /** The number of voting members in the cluster's member list, which may differ from the number of configured masters. */
  readonly members: number;
  /**
   * The number of running voters. During a network partition, it counts only the largest group that consists of one voter and the
   * voters that it can reach, because only such a group could elect a leader.
   */
  readonly up: number;
  /**
   * The failure tolerance: how many more voters may fail without losing quorum. It is 0 if quorum is already lost.
   * Members that are unhealthy, under repair or out of service count as failed.
   */
  readonly canLose: number;
  readonly leader: string | null;
  readonly term: number;
}

/**
 * A member on another machine is `connected` if it responded or a peer has a connection to it, and otherwise `unreachable`. A local member
 * is `unreachable` if its process exists but does not respond. `removed` means that it has left the cluster's member list.
 * A member that runs on this machine with another data directory is also `connected` while a peer has a connection to it.
 */
export type MemberState = "running" | "paused" | "unreachable" | "down" | "removed" | "connected";

export interface MemberView {
  readonly name: string;
  readonly process: MasterProcess | undefined;
  readonly state: MemberState;
  readonly status: MasterStatus | undefined;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly rssBytes: number;
  /** True for an `unreachable` local master that was started a moment ago, and has not opened its control socket. */
  readonly isStarting?: boolean;
  /** True for an `unreachable` local master that is finishing its calls before it exits. */
  readonly isStopping?: boolean;
}

/** The outcome of a request for /readyz. */
export type ApiState = "ready" | "unready" | "silent" | "unreachable";

export interface ApiView {
  /** The kubeconfig's address. */
  readonly url: string;
  readonly state: ApiState;
  /** The reason why the address is unreachable. */
  readonly error?: string;
  /** The local masters with a healthy store whose own API is not ready. They include the silent ones. */
  readonly unreadyMasters: readonly string[];
  readonly silentMasters: readonly string[];
}

export interface ClusterView {
  /** The data directory as the user spelled it, for use in printed commands. */
  readonly dataDir?: string;
  readonly file: ClusterFile;
  readonly members: readonly MemberView[];
  readonly quorum: Quorum;
  /** This is absent unless the API was tried. */
  readonly api?: ApiView | undefined;
  /** This is set if the cluster has an API, but this user lacks the credentials to try it. */
  readonly isApiUnknown?: boolean;
  /** The nodes that run containers on this machine. */
  readonly nodes?: readonly NodeView[];
  /** This is absent unless the processes of the hollow nodes were queried. */
  readonly hollowNodes?: { readonly failed: readonly FailedNode[]; readonly silentProcesses: readonly string[] };
  /** Free space on the data directory's disk. Absent if the operating system does not report it. */
  readonly freeBytes?: number;
  /** The earliest notAfter time of this machine's certificates, in ISO 8601 format. It is set only for `trimast status`. */
  readonly certificatesExpire?: string;
  /**
   * The time at which all of this machine's certificates become valid (their latest notBefore). It is set only if that is in the
   * future.
   */
  readonly certificatesInvalidUntil?: string;
  /** The client URLs of the members whose serving certificate has expired or is not valid yet, according to this machine's clock. */
  readonly urlsWithInvalidCertificate?: readonly string[];
}

/** A problem that `trimast status` prints, with advice on how to fix it. */
export interface ClusterProblem {
  readonly what: string;
  readonly fix: string;
}
