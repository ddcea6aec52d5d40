import type { FaultView } from "../../faults/table/index.js";
import type { StartRefusal } from "../../store/etcd/decision/index.js";
import type { ClusterSpec, ServiceCommand } from "../settings/index.js";

/** The control channel: HTTP with JSON bodies over a Unix socket. Access to the socket is full control of the master. */
export interface MasterStatus {
  readonly name: string;
  /** Of the package; missing from releases before 0.3.0. */
  readonly version?: string;
  readonly pid: number;
  readonly id: string;
  readonly role: "leader" | "follower" | "candidate" | "preCandidate" | "learner";
  readonly term: number;
  /** Name of the leader; "" when none is known. */
  readonly leader: string;
  readonly raftIndex: number;
  /** Term of the entry at `raftIndex`. This and `rivals` are missing before 0.5.0. */
  readonly lastTerm?: number;
  readonly rivals?: readonly RivalStatus[];
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly rssBytes: number;
  readonly cpuMicros: number;
  readonly upMs: number;
  readonly walBytes: number;
  readonly faults: readonly PeerFaultView[];
  /** Missing before 0.4.0. */
  readonly ownFaults?: OwnFaults;
  readonly clientFaults?: readonly FaultView[];
  readonly peers: readonly (Partial<LinkState> & {
    readonly name: string;
    readonly up: boolean;
    /** Where the link leads, which the member list may not have yet. Missing without a link, and before 0.5.0. */
    readonly url?: string | undefined;
    /** Raft messages that were sent since the start, by kind; missing from older masters. */
    readonly sent?: Readonly<Record<string, number>>;
  })[];
  readonly alarms: readonly string[];
  /** The cluster's members, as far as this member has applied the log; missing from older masters. */
  readonly members?: readonly ClusterMember[];
  /** What it has to get back from the others before it is a copy of the data again. This and the next two are missing before 0.4.0. */
  readonly repairing?: "state" | "log";
  /** Why it serves no client: "corrupt" if its data differs from the majority's. */
  readonly outOfService?: string;
  /** `blockers`: members that run an earlier release, or are not connected to this one. */
  readonly versions?: { readonly cluster: number; readonly newest: number; readonly blockers: readonly string[] };
  /** Why it cannot serve as the others may. This and the following are missing before 0.4.0. */
  readonly sickness?: "noLeader" | "behind" | "diskStalled" | "repairing" | "dataDiffers";
  /** How long the latest syncs of its log took, the one under way included; missing if there was none of late. */
  readonly syncMs?: number;
  /** It has just started: what the others report of their links to it may be from before. */
  readonly isStarting?: boolean;
  /** The command of the service that starts it again when it ends. With `serve` it also takes and gives up its vote by itself. */
  readonly service?: ServiceCommand;
  /** Missing if it saves none by itself. */
  readonly backups?: BackupStatus;
  /** Missing without `spec.holdFront`. */
  readonly front?: FrontStatus;
  /** Why no leader can be elected, and the voters that do not answer. Missing before 0.5.0. */
  readonly deadlock?: { readonly why: string; readonly waitsFor: readonly string[] };
  /** An unfinished rotation of keys, as far as this member has applied the log. Missing before 0.5.0. */
  readonly rotation?: { readonly kind: string; readonly phase: string };
}

export const isHealthy = (status: MasterStatus | undefined): status is MasterStatus =>
  status !== undefined && status.leader !== "" && (status.sickness ?? status.repairing ?? status.outOfService) === undefined;

/** A master of a second cluster: one that force or `recover` made of this one, the one that this one was made of, or a second founding. */
export interface RivalStatus {
  readonly kind: "successor" | "predecessor";
  /** With "successor": members with empty directories have founded the cluster again, and either side may be the later one. */
  readonly isSecondFounding?: boolean;
  readonly at: string;
  /** Present if it counts until this address joins or is removed. */
  readonly address?: string;
}

export interface FrontStatus {
  readonly address: string;
  /** The address is on this master's machine now. */
  readonly isHeld: boolean;
  /** Why it could not be added a moment ago. */
  readonly failure?: string;
}

export interface BackupStatus {
  /** `path` is on the master's machine, and `ageMs` by its clock. */
  readonly last?: { readonly path: string; readonly time: string; readonly ageMs: number; readonly reason: string; readonly bytes: number };
  readonly isOverdue: boolean;
  /** Of the last attempt. */
  readonly failure?: { readonly why: string; readonly fix: string };
  /** Since the master's start. */
  readonly failures: number;
  /** Why its data is not backed up now. */
  readonly doubt?: string;
}

/** What a master has measured of its link to a peer. */
export interface LinkState {
  /** Nothing has arrived from the peer for two election timeouts. */
  readonly isSilent: boolean;
  /** For as long, there has been no connection on which to send to it. */
  readonly cannotConnect: boolean;
  readonly roundTripMs?: number;
  readonly isSlow?: boolean;
  /** By how much the peer's wall clock is ahead; negative: behind. Missing if they agree within a second, or that is unknown. */
  readonly clockAheadMs?: number;
}

export interface ClusterMember {
  /** "" until it has started. */
  readonly name: string;
  readonly peerUrls: readonly string[];
  /** Missing before 0.4.0. */
  readonly clientUrls?: readonly string[];
  readonly isLearner: boolean;
}

export interface PeerFaultView {
  readonly peer: string;
  readonly drop: boolean;
  readonly delayMs: number;
  /** With `drop`: only what goes to the peer is lost. */
  readonly isOneWay?: boolean;
}

export type DiskFault = { readonly kind: "hang" } | { readonly kind: "slow"; readonly delayMs: number };
/** Injected into a master's disk and wall clock. */
export interface OwnFaults {
  readonly disk?: DiskFault;
  readonly clockOffsetMs?: number;
}

/** Requests by their paths. They are not fields of `FaultRequest`, because a master before 0.4.0 would ignore those; it refuses these. */
export interface FaultRequests {
  readonly "/faults/one-way": { readonly peer: string; readonly forMs?: number };
  readonly "/faults/disk": { readonly fault: DiskFault; readonly forMs?: number };
  readonly "/faults/clock": { readonly offsetMs: number; readonly forMs?: number };
}

/** POST /faults. `forMs`: the master ends the fault by itself, even if the client that requested it is gone. Peers by name. */
export type FaultRequest =
  | { readonly clear: true }
  | { readonly peers: readonly string[] | "all"; readonly drop?: boolean; readonly delayMs?: number; readonly forMs?: number };

/** POST /stop. `transfer`: leadership is handed over first; not when all stop. */
export interface StopRequest {
  readonly transfer: boolean;
}

/** POST /start, to a master: others begin as its children. */
export interface StartOthersRequest {
  readonly names: readonly string[];
  readonly spec: ClusterSpec;
  /** Those of the command, which may be of another release. */
  readonly program: MasterProgram;
}
export interface StartOthersAnswer {
  readonly failed?: { readonly master: string; readonly failure: MasterFailure };
}
/** What a master's process runs. */
export interface MasterProgram {
  readonly node: string;
  readonly file: string;
  readonly environment: Readonly<Record<string, string | undefined>>;
}

/** POST /peer-address: the member with this id, in hexadecimal, may have moved to this peer URL. */
export interface PeerAddressRequest {
  readonly id: string;
  readonly url: string;
}

/** POST /probe: one entry through the whole log, changing nothing. */
export interface ProbeAnswer {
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
  | { readonly kind: "listening" }
  /** It has no state, and listens when it has one from the others. */
  | { readonly kind: "waiting" }
  /** Its apiserver answers. */
  | { readonly kind: "serving" }
  | { readonly kind: "leader"; readonly leader: string; readonly term: number }
  | { readonly kind: "failed"; readonly failure: MasterFailure };

export const FAILURES = ["locked", "wrongDirectory", "portInUse", "tooNew", "corrupt", "noRoom", "notWritable", "unfit", "other"] as const;
export interface MasterFailure {
  readonly code: (typeof FAILURES)[number];
  readonly message: string;
  /** The start was refused to protect data. It is no code of its own, because a parent process of an earlier release would not know it. */
  readonly refusal?: StartRefusal;
}

export type { StartRefusal };
