import type { Role } from "../index.ts";
import type { QuorumEvent } from "./events.ts";

/** Describes the end of a member's Raft log, without its data. */
export interface LogEnd {
  /** The last entries, grouped by their term, oldest first. */
  readonly terms: readonly { readonly term: number; readonly firstIndex: number; readonly lastIndex: number }[];
  readonly lastIndex: number;
  readonly commitIndex: number;
  readonly appliedIndex: number;
}

/** A running member reports this about itself. It needs no quorum. */
export interface MemberReport {
  readonly name: string;
  readonly role: Role | "learner";
  readonly term: number;
  readonly log: LogEnd;
  readonly events: readonly QuorumEvent[];
  /** This maps the hexadecimal IDs of present and former members to their names. */
  readonly names?: Readonly<Record<string, string>>;
}

/** A member that could not be queried has the role "unknown", and `why` says what is known about it, such as "down". */
export type ReportedMember =
  Omit<MemberReport, "events" | "names"> | { readonly name: string; readonly role: "unknown"; readonly why: string };

export interface RaftReport {
  readonly members: readonly ReportedMember[];
  /** These are the members' decisions, oldest first. */
  readonly events: readonly QuorumEvent[];
  /** This tells the events as sentences. */
  readonly story: readonly string[];
}

const ROWS_MAX = 8;

function describeEntries({ terms, lastIndex, commitIndex, appliedIndex }: LogEnd, index: number): string {
  if (index > lastIndex) return "-";
  const term = terms.find((run) => index >= run.firstIndex && index <= run.lastIndex)?.term;
  const mark = index <= appliedIndex ? "applied" : index <= commitIndex ? "committed" : "uncommitted";
  return term === undefined ? mark : `term ${term}, ${mark}`;
}

/** Returns a table with a column for each member. A row covers the neighbouring entries that are alike on each of them. */
export function tabulateLogEnds(members: readonly ReportedMember[]): readonly (readonly string[])[] {
  const logs = members.map((member) => (member.role === "unknown" ? undefined : member.log));
  const marks = logs.flatMap((log) =>
    log ? [log.lastIndex + 1, log.commitIndex + 1, log.appliedIndex + 1, ...log.terms.map(({ firstIndex }) => firstIndex)] : [],
  );
  const starts = [...new Set(marks)].sort((a, b) => a - b).slice(-ROWS_MAX - 1);
  const rows = starts.slice(0, -1).map((first, i) => {
    const last = (starts[i + 1] ?? first) - 1;
    return [first === last ? `${first}` : `${first}-${last}`, ...logs.map((log) => (log ? describeEntries(log, first) : "unknown"))];
  });
  const roles = members.map((member) =>
    member.role === "unknown" ? member.why : `${member.role === "preCandidate" ? "pre-candidate" : member.role} in term ${member.term}`,
  );
  return [["", ...members.map(({ name }) => name)], ["ENTRIES", ...roles], ...rows];
}
