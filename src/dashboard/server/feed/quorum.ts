/** The masters as one of them sees them now. */
export interface QuorumFrame {
  readonly atMs: number;
  readonly leader: string | null;
  readonly term: number;
  /** Voting members, those up, and how many more may be lost. */
  readonly voters: number;
  readonly up: number;
  readonly canLose: number;
  readonly members: readonly MemberFrame[];
  /** Nodes that run containers on the machine of the master that tells; recordings of earlier releases lack them. */
  readonly nodes?: readonly NodeFrame[];
  /** `nodes` may be only some of the `count` hollow nodes. */
  readonly hollowNodes?: { readonly count: number; readonly nodes: readonly HollowNodeFrame[]; readonly zones: readonly HollowNodeFrame[] };
  /** Every fault, with the command that ends it. */
  readonly broken: readonly { readonly what: string; readonly fix: string; readonly remedy?: Remedy }[];
}
/** An action that the page can offer instead of the command in `fix`. */
export type Remedy =
  | { readonly kind: "masters" | "nodes"; readonly act: MasterActionName; readonly name: string }
  | { readonly kind: "client"; readonly id: string; readonly user: string };

export interface NodeFrame {
  readonly name: string;
  readonly state: "running" | "down";
}
/** This describes one hollow node, or all those of a zone. A state that is a verb names their fault. */
export interface HollowNodeFrame {
  readonly name: string;
  readonly state: "running" | "kill" | "stop" | "pause" | "cut" | "mixed" | "unknown";
}
/** This has the latest lines of `trimast raft`, oldest first, and the masters whose decisions are unknown. */
export interface RaftStoryFrame {
  readonly lines: readonly { readonly atMs: number; readonly kind: string; readonly text: string }[];
  readonly unknown: readonly string[];
}
export interface MemberFrame {
  readonly name: string;
  readonly state: "running" | "paused" | "unreachable" | "down" | "removed" | "connected";
  /** The member runs on another machine, so only the connections to it are known, not its state. */
  readonly isElsewhere?: boolean;
  /** Absent while it does not answer. */
  readonly now?: MemberNow;
}
export interface MemberNow {
  readonly role: "leader" | "follower" | "candidate" | "preCandidate" | "learner";
  readonly term: number;
  readonly leader: string;
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
  readonly revision: number;
  readonly rssBytes: number;
  readonly cpuMicros: number;
  readonly upMs: number;
  readonly walBytes: number;
  readonly links: readonly LinkFrame[];
  /** A fault was injected into the member's disk or clock. */
  readonly hasOwnFault?: boolean;
  /** The member is running but cannot serve. */
  readonly isSick?: boolean;
}
/** From this member to another one. */
export interface LinkFrame {
  readonly to: string;
  readonly up: boolean;
  readonly isCut: boolean;
  readonly delayMs: number;
  /** Raft messages since the member's start, by kind. */
  readonly sent: Readonly<Record<string, number>>;
}

/** POST /masters/NAME with one of these, or /nodes/NAME with those that a node knows. */
export const ACTS = [
  "kill",
  "pause",
  "resume",
  "cut",
  "slow",
  "cutLink",
  "cutOneWay",
  "slowDisk",
  "hangDisk",
  "jumpClock",
  "heal",
  "start",
  "restart",
] as const;
export type MasterActionName = (typeof ACTS)[number];
export type NodeAct = Extract<MasterActionName, "kill" | "start" | "restart">;
export const isAct = (text: string): text is MasterActionName => (ACTS as readonly string[]).includes(text);

/** These are the reasons in a Status that the page acts on. */
export const NEEDS_CONFIRMATION = "NeedsConfirmation";
export const NO_WRITE = "NoWriteAcknowledged";
export const SLOW_WRITE = "WriteStillWaiting";
