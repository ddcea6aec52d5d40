import type { FaultView, HollowNodeAction, NodeVerb } from "../../faults/table/index.ts";
import type { StartRefusal } from "../../store/etcd/decision/index.ts";
import type { ClusterSpec, ServiceCommand } from "../settings/index.ts";

/** The control channel: HTTP with JSON bodies over a Unix socket. Access to the socket is full control of the master. */
export interface MasterStatus {
  readonly name: string;
  /** The version of the package. */
  readonly version: string;
  readonly pid: number;
  readonly id: string;
  readonly role: "leader" | "follower" | "candidate" | "preCandidate" | "learner";
  readonly term: number;
  /** Name of the leader; "" when none is known. */
  readonly leader: string;
  readonly raftIndex: number;
  /** The term of the entry at `raftIndex`. */
  readonly lastTerm?: number;
  readonly rivals?: readonly RivalStatus[];
  readonly commitIndex: number;
  /** The term of the entry at `commitIndex`. */
  readonly commitTerm?: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly rssBytes: number;
  readonly cpuMicros: number;
  readonly upMs: number;
  readonly walBytes: number;
  readonly faults: readonly PeerFaultView[];
  readonly ownFaults: OwnFaults;
  readonly clientFaults: readonly FaultView[];
  readonly peers: readonly (Partial<LinkState> & {
    readonly name: string;
    readonly up: boolean;
    /** The URL that the link dials, which may be newer than the member list. It is absent without a link. */
    readonly url?: string | undefined;
    /** Raft messages that were sent since the start, by kind. */
    readonly sent: Readonly<Record<string, number>>;
  })[];
  readonly alarms: readonly string[];
  /** The cluster's members, as far as this member has applied the log. */
  readonly members: readonly ClusterMember[];
  /** The part of its data that the member must fetch from its peers. */
  readonly repairing?: "state" | "log";
  /** The reason why the member cannot receive a snapshot, if its disk is too full. */
  readonly lackOfRoom?: string;
  /** The reason why the member serves no client: "corrupt" if its data differs from the majority's. */
  readonly outOfService?: string;
  /** `blockers` are the members that run an earlier release, or are not connected to this one. */
  readonly versions?: { readonly cluster: number; readonly newest: number; readonly blockers: readonly string[] };
  /** The served release of Kubernetes, and whether `finish-upgrade` would raise it. It is absent if the master runs no API server. */
  readonly kubernetes?: { readonly release: string; readonly isBehind: boolean };
  /** The reason why the member is unhealthy while others may be healthy. */
  readonly sickness?: "noLeader" | "behind" | "diskStalled" | "repairing" | "dataDiffers";
  /** The duration of the log's latest syncs, including one in progress. It is absent if there was no recent sync. */
  readonly syncMs?: number;
  /** The member has just started, so its peers' reports about their links to it may be stale. */
  readonly isStarting: boolean;
  /** The command with which a service manager restarts this master. Under `serve` the master also promotes and demotes itself. */
  readonly service?: ServiceCommand;
  /** This is absent if the master saves no automatic backups. */
  readonly backups?: BackupStatus;
  /** This is absent without `spec.holdFront`. */
  readonly front?: FrontStatus;
  /** The reason why no leader can be elected, and the voters that do not respond. */
  readonly deadlock?: { readonly why: string; readonly waitsFor: readonly string[] };
  /** An unfinished key rotation, as far as this member has applied the log. */
  readonly rotation?: { readonly kind: string; readonly phase: string };
  /** The supervisor could not give this master the shared socket, because the address was in use. */
  readonly lacksSharedSocket?: boolean;
  /** The connections to the store's client ports, without the one that requested this status. Releases up to 0.10.0 do not report it. */
  readonly storeConnections?: number;
  /** The master has sent its clients away, because it is about to be stopped or removed. It serves none until it is started again. */
  readonly hasLeft?: boolean;
  /** The member started without a state, and has not opened its client ports yet. */
  readonly isWaiting?: boolean;
}

export const isHealthy = (status: MasterStatus | undefined): status is MasterStatus =>
  status !== undefined && status.leader !== "" && (status.sickness ?? status.repairing ?? status.outOfService) === undefined;

/** A master of a second cluster: a successor made by force or `recover`, this cluster's predecessor, or a second founding. */
export interface RivalStatus {
  readonly kind: "successor" | "predecessor";
  /** Set on a "successor" if members with empty directories founded the cluster again. Either side may be the later one. */
  readonly isSecondFounding?: boolean;
  readonly at: string;
  /** If present, the rival is reported until this address joins again or is removed. */
  readonly address?: string;
}

export interface FrontStatus {
  readonly address: string;
  /** The front's address is assigned to this master's machine now. */
  readonly isHeld: boolean;
  /** The reason why the last attempt to add the address failed. */
  readonly failure?: string;
}

export interface BackupStatus {
  /** `path` is on the master's machine, and `ageMs` is measured by its clock. */
  readonly last?: { readonly path: string; readonly time: string; readonly ageMs: number; readonly reason: string; readonly bytes: number };
  readonly isOverdue: boolean;
  /** This is set if the last attempt failed. */
  readonly failure?: { readonly why: string; readonly fix: string };
  /** The number of failures since the master started. */
  readonly failures: number;
  /** The reason why the master does not back up its data now. */
  readonly doubt?: string;
}

/** A master's measurements of its link to one peer. */
export interface LinkState {
  /** Nothing has arrived from the peer for two election timeouts. */
  readonly isSilent: boolean;
  /** For two election timeouts there has been no connection on which to send to the peer. */
  readonly cannotConnect: boolean;
  readonly roundTripMs?: number;
  readonly isSlow?: boolean;
  /** How far the peer's wall clock is ahead, or behind if negative. It is absent if the difference is under a second, or unknown. */
  readonly clockAheadMs?: number;
}

export interface ClusterMember {
  /** "" until it has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  readonly isLearner: boolean;
}

export interface PeerFaultView {
  readonly peer: string;
  readonly drop: boolean;
  readonly delayMs: number;
  /** With `drop`, only messages to the peer are lost. */
  readonly isOneWay?: boolean;
  /** Only messages to the peer are delayed. */
  readonly isDelayOneWay?: boolean;
}

export type DiskFault = { readonly kind: "hang" } | { readonly kind: "slow"; readonly delayMs: number };
/** The faults that are injected into a master's disk and wall clock. */
export interface OwnFaults {
  readonly disk?: DiskFault;
  readonly clockOffsetMs?: number;
}

/** The bodies of the requests that inject these faults, by their paths. */
export interface FaultRequests {
  readonly "/faults/one-way": { readonly peer: string; readonly forMs?: number };
  readonly "/faults/disk": { readonly fault: DiskFault; readonly forMs?: number };
  readonly "/faults/clock": { readonly offsetMs: number; readonly forMs?: number };
}

/** POST /faults. `forMs`: the master ends the fault by itself, even if the client that requested it is gone. Peers by name. */
export type FaultRequest =
  | { readonly clear: true }
  | {
      readonly peers: readonly string[] | "all";
      readonly drop?: boolean;
      readonly delayMs?: number;
      readonly isDelayOneWay?: boolean;
      readonly forMs?: number;
    };

/**
 * POST /stop. With `transfer`, the master hands over its leadership and finishes its calls first, which is pointless when all stop.
 * POST /leave has no body. It does only that first part, and responds when it is done, so that the member can then be removed.
 */
export interface StopRequest {
  readonly transfer: boolean;
}

/** A master that is stopping refuses every request with this text. Its socket stays open until the process ends. */
export const STOPPING = "the master is stopping";

/** POST /start, to a detached cluster's supervisor. */
export interface StartRequest {
  readonly names: readonly string[];
  readonly spec: ClusterSpec;
  /** Those of the command, which may be of another release. */
  readonly program: MasterProgram;
}
/** What a master's process runs. */
export interface MasterProgram {
  readonly node: string;
  readonly file: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** POST /supervisor asks a master to start a supervisor with the given `MasterProgram`. It does so only if it has the shared socket. */
export interface SuccessorResponse {
  readonly hasSocket: boolean;
}

/** GET /masters, to a supervisor. */
export interface SupervisorStatus {
  readonly version: string;
  /** Its children, including those that are not recorded yet. */
  readonly running: readonly string[];
  /** The reason for each master whose latest start has failed. */
  readonly failures: Readonly<Record<string, MasterFailure>>;
}

/** POST /peer-address: the member with this id, in hexadecimal, may have moved to this peer URL. */
export interface PeerAddressRequest {
  readonly id: string;
  readonly url: string;
}

/** POST /probe: one entry through the whole log, changing nothing. */
export interface ProbeRequest {
  /** If this is set, the response reports the term of the log entry at this index. */
  readonly termOf?: number;
}
export interface ProbeAnswer {
  /** It is 0 if the log ends before that entry, and absent if the entry is compacted. */
  readonly termAt?: number;
  readonly ms: number;
  readonly leader: string;
  readonly term: number;
  readonly appliedIndex: number;
}

/** POST /start, /stop and /restart of the supervisor. */
export interface NamesRequest {
  readonly names: readonly string[];
}

/** Messages of a master to the process that started it. */
export type MasterMessage =
  | { readonly kind: "wantsSockets" }
  /** The master holds the lock of its directory, so no other process can be this master. */
  | { readonly kind: "locked" }
  | { readonly kind: "listening" }
  /** The master has no state, and will listen once it has received a snapshot. */
  | { readonly kind: "waiting" }
  /** Its apiserver answers. */
  | { readonly kind: "serving" }
  | { readonly kind: "leader"; readonly leader: string; readonly term: number }
  | { readonly kind: "failed"; readonly failure: MasterFailure };

export const FAILURES = ["locked", "wrongDirectory", "portInUse", "tooNew", "corrupt", "noRoom", "notWritable", "unfit", "other"] as const;
export interface MasterFailure {
  readonly code: (typeof FAILURES)[number];
  readonly message: string;
  /** The start was refused to protect data. This is a field instead of a new code, which a parent process of an earlier release would not know. */
  readonly refusal?: StartRefusal;
}

export type { StartRefusal };

/** GET /installation of a foreground `up`, which starts masters from its own package's folder. */
export interface InstallationStatus {
  /** The reason why no master could start from that folder. */
  readonly problem?: string | undefined;
}

/** POST /nodes, to a process of hollow nodes. It responds with the names of the nodes that have changed. */
export interface NodesRequest {
  readonly action: HollowNodeAction;
  readonly names: readonly string[];
  readonly forMs?: number | undefined;
  readonly isDryRun: boolean;
  /** The user has named a zone, so nodes that have no need of the action are skipped. */
  readonly isZone: boolean;
}

/** GET /nodes lists these. */
export interface FailedNode {
  readonly name: string;
  readonly fault: NodeVerb;
  /** The node controller has noticed the fault. */
  readonly isNotReady: boolean;
}
