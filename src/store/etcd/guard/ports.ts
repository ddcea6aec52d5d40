import type { Bytes, ClusterId } from "../../../lib/base/index.js";
import type { Host } from "../../../lib/host/index.js";
import type { Decision, Evidence, Flags, Identity, MachineRecord, Sibling, StartRefused } from "../decision/index.js";
import type { MemberParts, StoreMember, SurveyParts, Times } from "../member/index.js";

// The dependencies of `StartGuard`, which keeps a member's start from bootstrapping or splitting a cluster by accident.
// The real process and the simulator each implement these interfaces.

export interface PeerCall {
  readonly path: string;
  readonly request: Bytes;
  readonly timeoutMs: number;
  readonly answerBytesMax: number;
}

/** Single requests to a peer's port, which need no established Raft connection. Neither method rejects. */
export interface PeerCalls {
  request(url: string, call: PeerCall): Promise<Bytes | { readonly why: string }>;
  /** Resolves with undefined unless etcd listens at the URL. */
  fetchEtcdVersion(url: string, timeoutMs: number): Promise<string | undefined>;
}

/**
 * The record that `trimast recover` stores in the cluster that it creates. `ancestors` are the IDs of the clusters that
 * it replaces.
 */
export interface Recovery {
  readonly ancestors: readonly string[];
  readonly beganWallMs: number;
}

/** Gives access to the records that the machine keeps outside the member's directory. */
export interface Machine {
  readonly record: MachineRecord | undefined;
  readonly hasData: boolean;
  readonly hasLogDisk: boolean;
  readSiblings(): Promise<readonly Sibling[]>;
  /** Called when the log exists. It is synchronous, so that the member votes and acknowledges nothing meanwhile. */
  recordStart(identity: Identity): void;
  /** Called after force has removed the other members. */
  recordForce(): void;
  recordRemoval(): void;
  /** Resolves with undefined unless `recover` created this cluster. Rejects while the member cannot serve reads. */
  readRecovery(member: StoreMember): Promise<Recovery | undefined>;
  /** False if a peer's notice of a recovery proves nothing, or if this member may lack the record of its own recovery. */
  trustsRecoveries(): boolean;
  /** Release 0.4.0 shows a recovery only in the new cluster's id. */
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
  /** The refusal for an empty directory whose machine has a record of it. */
  ranBefore(): StartRefused;
}

export interface GuardParts {
  readonly host: Pick<Host, "clock" | "disk" | "log">;
  readonly flags: Flags;
  readonly times: Times;
  readonly calls: PeerCalls;
  readonly machine: Machine;
  readonly wording: MessageContext;
  /** Returns the parts that read the directory as that member would, without force. */
  surveyParts(identity: Identity): SurveyParts;
  /** The simulator injects bugs here. Default: `decideStart`. */
  readonly decide?: (evidence: Evidence) => Decision;
  /** Tests use this to observe which start rules took effect. */
  readonly onRule?: MemberParts["onRule"];
  /** Called if the member must stop and the process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The host should stop it. */
  readonly removed?: (() => void) | undefined;
}

/** The guard's parts once the member's identity is known. */
export interface IdentifiedGuardParts extends GuardParts {
  readonly identity: Identity;
}
