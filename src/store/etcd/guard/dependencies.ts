import type { Bytes, ClusterId } from "../../../lib/base/index.js";
import type { Host } from "../../../lib/host/index.js";
import type { Decision, Evidence, Identity, MachineRecord, Sibling, StartRefused, StartupFlags } from "../decision/index.js";
import type { MemberDeps, MemberTimeouts, ScanDeps, StoreMember } from "../member/index.js";

// The dependencies of `StartGuard`, which prevents a starting member from accidentally bootstrapping a second cluster
// or splitting an existing one. The real process and the simulator each implement these interfaces.

export interface PeerRequest {
  readonly path: string;
  readonly request: Bytes;
  readonly timeoutMs: number;
  /** The size limit for the response. */
  readonly answerBytesMax: number;
}

/** Single requests to a peer's port, which need no established Raft connection. Neither method rejects. */
export interface PeerRequestSender {
  /** Resolves with the response, or with the reason (`why`) for which the request failed. */
  request(url: string, call: PeerRequest): Promise<Bytes | { readonly why: string }>;
  /** Resolves with undefined unless etcd listens at the URL. */
  fetchEtcdVersion(url: string, timeoutMs: number): Promise<string | undefined>;
}

/**
 * The record that `trimast recover` stores in the cluster that it creates. `ancestors` are the IDs of the clusters that
 * it replaces.
 */
export interface Recovery {
  readonly ancestors: readonly string[];
  /** The time at which the recovery began, in milliseconds since the Unix epoch. */
  readonly beganWallMs: number;
}

/** Gives access to what the host machine knows about the member, including the records that it keeps outside the data directory. */
export interface HostRecords {
  /** The record that this member has run on this host before, if there is one. */
  readonly record: MachineRecord | undefined;
  /** True if the member's directory has any part of a WAL or an applied state. */
  readonly hasData: boolean;
  /** True if the WAL is configured to be on a separate disk. */
  readonly hasLogDisk: boolean;
  /** Lists the data directories of the other members on this host. */
  readSiblings(): Promise<readonly Sibling[]>;
  /**
   * Records that the member has run on this host. It is called once the member's WAL has been created or opened. It is
   * synchronous, so that the member cannot vote or acknowledge entries before the record is written.
   */
  recordStart(identity: Identity): void;
  /** Called after --force-new-cluster has removed the other members. */
  recordForce(): void;
  /** Records that the member was removed from its cluster. */
  recordRemoval(): void;
  /** Resolves with undefined unless `recover` created this cluster. Rejects while the member cannot serve reads. */
  readRecovery(member: StoreMember): Promise<Recovery | undefined>;
  /**
   * Whether to act on a peer's report that `trimast recover` has replaced this cluster. False if such a report cannot
   * be trusted, or if this member may not have applied its own cluster's recovery record yet.
   */
  trustsRecoveries(): boolean;
  /**
   * Whether `id` was derived from `old` by a recovery. Version 0.4.0 stores no recovery record, so its recoveries are
   * recognized this way.
   */
  isRecoveredId(id: ClusterId, old: ClusterId): boolean;
}

/** Supplies the commands and paths for error messages, which depend on the kind of cluster. */
export interface MessageContext {
  readonly name: string;
  readonly dataDir: string;
  /** Returns the path of a file in the member's directory, as it would be typed in a shell. */
  pathOf(file: string): string;
  /** Advice on how to add this member to its cluster again. */
  readonly rejoinFix: string;
  /** Advice on how to force a new cluster from this member. */
  readonly forceFix: string;
  /** Creates the error for a data directory that is empty although the member has run on this host before. */
  createMissingDataError(): StartRefused;
}

export interface GuardDeps {
  readonly host: Pick<Host, "clock" | "disk" | "log">;
  readonly flags: StartupFlags;
  /** The member's timeouts. */
  readonly times: MemberTimeouts;
  readonly peerRequests: PeerRequestSender;
  readonly machine: HostRecords;
  readonly messageContext: MessageContext;
  /** Returns the dependencies for scanning the data directory as the given member, ignoring --force-new-cluster. */
  createScanDeps(identity: Identity): ScanDeps;
  /** The simulator injects bugs here. Default: `decideStart`. */
  readonly decide?: (evidence: Evidence) => Decision;
  /** Tests use this to observe which start rules took effect. */
  readonly onRule?: MemberDeps["onRule"];
  /** Called if the member must stop and the process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The host should stop it. */
  readonly removed?: (() => void) | undefined;
}

/** The guard's dependencies once the member's identity has been determined. */
export interface GuardDepsWithIdentity extends GuardDeps {
  readonly identity: Identity;
}
