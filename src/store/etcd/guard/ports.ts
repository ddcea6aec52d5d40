import type { Bytes, ClusterId } from "../../../lib/base/index.js";
import type { Host } from "../../../lib/host/index.js";
import type { Decision, Evidence, Flags, Identity, MachineRecord, Sibling, StartRefused } from "../decision/index.js";
import type { MemberParts, StoreMember, SurveyParts, Times } from "../member/index.js";

export interface PeerCall {
  readonly path: string;
  readonly request: Bytes;
  readonly timeoutMs: number;
  readonly answerBytesMax: number;
}

/** Single requests to a peer's port, which need no link. Neither method rejects. */
export interface PeerCalls {
  ask(url: string, call: PeerCall): Promise<Bytes | { readonly why: string }>;
  /** Undefined unless an etcd listens there. */
  askEtcdVersion(url: string, timeoutMs: number): Promise<string | undefined>;
}

/** What `recover` has recorded in the cluster that it made. */
export interface Recovery {
  readonly ancestors: readonly string[];
  readonly beganWallMs: number;
}

/** This port gives the guard the records that the machine keeps outside the member's directory. */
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
  /** Undefined unless `recover` made this very cluster. Rejects while the member serves no reads. */
  readRecovery(member: StoreMember): Promise<Recovery | undefined>;
  /** False if a peer's notice of a recovery proves nothing, or if this member may lack the record of its own. */
  trustsRecoveries(): boolean;
  /** Release 0.4.0 shows a recovery only in the new cluster's id. */
  isRecoveredId(id: ClusterId, old: ClusterId): boolean;
}

/** Messages name the commands and paths that are right for this kind of cluster. */
export interface Wording {
  readonly name: string;
  readonly dataDir: string;
  /** A file of the member's directory, as it is typed in a shell. */
  pathOf(file: string): string;
  readonly rejoinFix: string;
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
  readonly wording: Wording;
  /** The means to read the directory as that member would, without force. */
  surveyParts(identity: Identity): SurveyParts;
  /** The simulator plants bugs here. Default: `decideStart`. */
  readonly decide?: (evidence: Evidence) => Decision;
  readonly onRule?: MemberParts["onRule"];
  /** The member must stop, and the process end. */
  readonly fatal: (error: unknown) => void;
  /** The member was removed from its cluster, and its host should stop it. */
  readonly removed?: (() => void) | undefined;
}

/** The parts of a member that has its identity. */
export interface Identified extends GuardParts {
  readonly identity: Identity;
}
