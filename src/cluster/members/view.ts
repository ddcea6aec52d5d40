import type { MasterStatus } from "../control/index.js";
import type { ClusterFile, MasterProcess } from "../directory/index.js";
import type { NodeView } from "../processes/index.js";

export interface Quorum {
  /** Voting members as the cluster reports them, not the number of configured masters. */
  readonly members: number;
  /** The most of them that run and reach one that could lead. */
  readonly up: number;
  /**
   * How many of the running voters may still fail, whichever they are. It is 0 without a quorum too. Members that are sick, under repair
   * or out of service do not count.
   */
  readonly canLose: number;
  readonly leader: string | null;
  readonly term: number;
}

/** `unreachable`: the process is there and does not answer; `removed`: no member of the cluster any more; `connected`: it runs on
 *  another machine, and it answered or another member has a connection to it; `unreachable` when not. */
export type MemberState = "running" | "paused" | "unreachable" | "down" | "removed" | "connected";

export interface MemberView {
  readonly name: string;
  readonly process: MasterProcess | undefined;
  readonly state: MemberState;
  readonly status: MasterStatus | undefined;
  readonly clientUrl: string;
  readonly peerUrl: string;
  readonly rssBytes: number;
}

export interface ClusterView {
  /** As it was named: commands that are printed name it too. */
  readonly dataDir?: string;
  readonly file: ClusterFile;
  readonly members: readonly MemberView[];
  readonly quorum: Quorum;
  /** Those that run containers beside the masters of this machine. */
  readonly nodes?: readonly NodeView[];
  /** On the disk of the data directory; missing where the system does not tell. */
  readonly freeBytes?: number;
  /** When the first of this machine's certificates expires, as an ISO time. Only `status` reads it. */
  readonly certificatesExpire?: string;
  /** When the last certificate becomes valid, if that is in the future. */
  readonly certificatesBegin?: string;
  /** Client URLs whose certificate has expired or is not valid yet, by this machine's clock. */
  readonly untimelyUrls?: readonly string[];
}

export interface Broken {
  readonly what: string;
  readonly fix: string;
}
