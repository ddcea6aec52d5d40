import type { Bytes, ClusterId } from "../../../lib/base/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import type { Decision, Evidence, Identity, MachineRecord, Sibling, StartRefused, StartupFlags } from "../decision/index.ts";
import type { MemberDeps, MemberTimeouts, ScanDeps, StoreMember } from "../member/index.ts";

// The dependencies of `StartGuard`, which prevents a starting store member from accidentally bootstrapping a second cluster
// or splitting an existing one. The real process and the simulator each implement these interfaces.

export interface PeerRequest {
  readonly path: string;
  /** The request body. */
  readonly request: Bytes;
  readonly timeoutMs: number;
  /** The size limit for the response. */
  readonly answerBytesMax: number;
}

/** Sends single requests to a peer URL, without an established Raft connection. Neither method returns a rejected promise. */
export interface PeerRequestSender {
  /** Resolves with the response, or with the reason (`why`) for which the request failed. */
  request(url: string, call: PeerRequest): Promise<Bytes | { readonly why: string }>;
  /** Detects an upstream etcd server, as opposed to a Trimast member, at the URL. Resolves with its version, or else with undefined. */
  fetchEtcdVersion(url: string, timeoutMs: number): Promise<string | undefined>;
}

/**
 * `trimast recover` creates a new cluster to replace a lost cluster, and stores this recovery record in the new cluster.
 */
export interface Recovery {
  /** The IDs of the clusters that the new cluster replaces. */
  readonly ancestors: readonly string[];
  /** The time at which the recovery began, in milliseconds since the Unix epoch. */
  readonly beganWallMs: number;
}

/** Gives access to what the host machine knows about the member, including the records that it keeps outside the data directory. */
export interface HostRecords {
  /** The record that `recordStart` wrote when this member last ran on this host, or undefined if there is none. */
  readonly machineRecord: MachineRecord | undefined;
  /** True if the member's directory has any part of a WAL or of the key-value data. */
  readonly hasData: boolean;
  /** True if the WAL is configured to be on a separate disk. */
  readonly hasSeparateWalDisk: boolean;
  /** Lists the data directories of the other members on this host. */
  readSiblings(): Promise<readonly Sibling[]>;
  /**
   * Records that the member has run on this host. It is called once the member's WAL has been created or opened. It is
   * synchronous, so that the member cannot vote or acknowledge entries before the record is written.
   */
  recordStart(identity: Identity): void;
  /** Records that --force-new-cluster has taken effect and removed the other members. */
  recordForce(): void;
  /** Records that the member was removed from its cluster. */
  recordRemoval(): void;
  /** Resolves with undefined unless `trimast recover` created this cluster. Rejects while the member cannot serve reads. */
  readRecovery(member: StoreMember): Promise<Recovery | undefined>;
  /**
   * Whether to act on a peer's report that `trimast recover` has replaced this cluster. It is false in two cases:
   * - Peers are not authenticated with the cluster's CA, so anyone could send such a report.
   * - This cluster is still being created, perhaps by an even later recovery. Until its own recovery record is stored, it cannot tell
   *   whether it or the peer's cluster is the newer one.
   */
  trustsRecoveryReports(): boolean;
  /**
   * Whether `id` is the cluster ID that `trimast recover` computes when it replaces the cluster `oldId`. Trimast 0.4.0 stores no
   * recovery record, so its recoveries can only be recognized by their IDs.
   */
  isRecoveredId(id: ClusterId, oldId: ClusterId): boolean;
}

/** Supplies the paths and suggested commands for error messages. The commands depend on how the cluster was set up. */
export interface MessageContext {
  /** The member's name. */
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
  readonly timeouts: MemberTimeouts;
  readonly peerRequests: PeerRequestSender;
  /** Tells whether two URLs resolve to the same address. Without it, URLs must be spelled alike. */
  readonly isSameAddress?: (firstUrl: string, secondUrl: string) => Promise<boolean>;
  readonly hostRecords: HostRecords;
  readonly messageContext: MessageContext;
  /** Returns the dependencies for reading the member's WAL and data without starting it. The scan ignores --force-new-cluster. */
  createScanDeps(identity: Identity): ScanDeps;
  /** Replaces `decideStart`, which decides whether the member may start. The simulator uses this to inject bugs. */
  readonly decide?: (evidence: Evidence) => Decision;
  /** A hook for tests. For each decision of the guard, it is called with the name of the rule that applied. */
  readonly onRule?: MemberDeps["onRule"];
  /** Called if the member must stop and the process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The host should stop it. */
  readonly onRemoved?: (() => void) | undefined;
}

/** The guard's dependencies once the member's identity has been determined. */
export interface GuardDepsWithIdentity extends GuardDeps {
  readonly identity: Identity;
}
