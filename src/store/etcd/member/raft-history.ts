import { hexId, index, type MemberId } from "../../../lib/base/index.ts";
import type { Decision, Raft } from "../../raft/index.ts";
import {
  describeEvent,
  EventHistory,
  type LogEnd,
  type MemberReport,
  nameDecision,
  resolveNames,
  toEventFields,
} from "../../raft/story/index.ts";
import type { MemberDeps } from "./options.ts";
import type { StatePort } from "./ports.ts";

export interface RaftHistoryPort extends Pick<StatePort, "state"> {
  readonly parts: Pick<MemberDeps, "host" | "config">;
  readonly raft: Pick<Raft, "status" | "termAt" | "firstIndex">;
  readonly isLearner: boolean;
}

/** A report describes the entries of this many terms. */
const REPORTED_TERMS_MAX = 8;

/** Logs Raft's decisions with the members' names, and keeps the latest ones for `trimast raft`. */
export class RaftHistory {
  readonly #member: RaftHistoryPort;
  readonly #history = new EventHistory();
  /** Raft reports a removal after the member has left the list, so names are remembered. */
  readonly #names = new Map<MemberId, string>();

  constructor(member: RaftHistoryPort) {
    this.#member = member;
  }

  /** Call this whenever the list of members has changed. */
  rememberNames(): void {
    const { state, parts } = this.#member;
    for (const { id, name } of [...parts.config.seeds, ...state.members.list(), parts.config]) if (name !== "") this.#names.set(id, name);
  }

  /** A member that was added but has never started has no name yet. */
  readonly nameOf = (id: MemberId): string => this.#names.get(id) ?? hexId(id);

  record(decisions: readonly Decision[]): void {
    const { host, config } = this.#member.parts;
    const atMs = Math.floor(host.clock.wallMs());
    for (const decision of decisions)
      for (const event of this.#history.add({ ...nameDecision(decision, this.nameOf), member: config.name, atMs }))
        host.log.info(describeEvent(event), toEventFields(event));
  }

  report(): MemberReport {
    const { raft, parts, isLearner } = this.#member;
    const { role, term } = raft.status();
    this.rememberNames();
    const names = new Map([...this.#names].map(([id, name]) => [hexId(id), name]));
    const events = this.#history.events.map((event) => resolveNames(event, names));
    const log = this.#describeLogEnd();
    return { name: parts.config.name, role: isLearner ? "learner" : role, term, log, events, names: Object.fromEntries(names) };
  }

  #describeLogEnd(): LogEnd {
    const { raft, state } = this.#member;
    const { lastIndex, commit } = raft.status();
    // Raft keeps the term of the last compacted entry.
    const oldest = Math.max(1, raft.firstIndex() - 1);
    const terms: LogEnd["terms"][number][] = [];
    for (let last: number = lastIndex; last >= oldest && terms.length < REPORTED_TERMS_MAX;) {
      const term = raft.termAt(index(last)) ?? 0;
      // Terms never fall along the log, so a binary search finds the first entry of this one.
      let [first, high] = [oldest, last];
      while (first < high) {
        const middle = Math.floor((first + high) / 2);
        if (raft.termAt(index(middle)) === term) high = middle;
        else first = middle + 1;
      }
      terms.unshift({ term, firstIndex: first, lastIndex: last });
      last = first - 1;
    }
    return { terms, lastIndex, commitIndex: commit, appliedIndex: state.appliedIndex };
  }
}
