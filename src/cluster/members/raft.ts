import { parseLogFields } from "../../lib/host/index.ts";
import {
  EVENTS_MAX,
  type MemberReport,
  mergeEvents,
  parseEventFields,
  type QuorumEvent,
  type RaftReport,
  type ReportedMember,
  resolveNames,
  tellStory,
} from "../../store/raft/story/index.ts";
import { controlGet } from "../control/index.ts";
import { type LogLine, logPath, tailLog } from "../directory/index.ts";
import { STATUS_TIMEOUT_MS } from "./limits.ts";
import type { ClusterView, MemberView } from "./view.ts";

export interface RaftObserverOptions {
  /** Queries a member on another machine, and resolves with undefined if it does not respond. Without it, such members are unknown. */
  readonly fetchRemote?: (clientUrl: string) => Promise<MemberReport | undefined>;
  /** This many events of each member are kept. */
  readonly eventsMax?: number;
}

/** Collects the masters' Raft events: from their log files, which outlast a restart, and from the memory of those that respond. */
export class RaftObserver {
  readonly #dataDir: string;
  readonly #options: RaftObserverOptions;
  readonly #tails = new Map<string, () => readonly LogLine[]>();
  readonly #events = new Map<string, readonly QuorumEvent[]>();
  readonly #names = new Map<string, string>();

  constructor(dataDir: string, options: RaftObserverOptions = {}) {
    this.#dataDir = dataDir;
    this.#options = options;
  }

  async read({ members }: Pick<ClusterView, "members">): Promise<RaftReport> {
    const responses = await Promise.all(members.map((member) => this.#query(member)));
    // Followers that responded after the leader may have entries that it had not appended yet, so it is queried once more.
    const lastIndex = Math.max(0, ...responses.map((response) => response?.log.lastIndex ?? 0));
    for (const [i, member] of members.entries()) {
      const response = responses[i];
      if (response?.role === "leader" && response.log.lastIndex < lastIndex) responses[i] = await this.#query(member);
    }
    for (const [id, name] of responses.flatMap((response) => Object.entries(response?.names ?? {}))) this.#names.set(id, name);
    const reported = members.map((member, i) => this.#recordMember(member, responses[i]));
    const events = [...this.#events.values()].flat().sort((a, b) => a.atMs - b.atMs);
    const current = reported.filter((_, i) => members[i]?.state !== "removed");
    return { members: current, events, story: tellStory(events, current).map(({ text }) => text) };
  }

  #recordMember({ name, state }: MemberView, response: MemberReport | undefined): ReportedMember {
    const { eventsMax = EVENTS_MAX } = this.#options;
    const events = mergeEvents(
      [...(this.#events.get(name) ?? []), ...this.#readLog(name), ...(response?.events ?? [])].map((event) =>
        resolveNames(event, this.#names),
      ),
    );
    this.#events.set(name, events.toSorted((a, b) => a.atMs - b.atMs).slice(-eventsMax));
    if (response === undefined) return { name, role: "unknown", why: state === "down" || state === "paused" ? state : "unknown" };
    return { name, role: response.role, term: response.term, log: response.log };
  }

  async #query({ name, state, process, clientUrl }: MemberView): Promise<MemberReport | undefined> {
    if (state === "running" && process !== undefined)
      return controlGet<MemberReport>(process.socket, "/raft", { timeoutMs: STATUS_TIMEOUT_MS }).catch(() => undefined);
    const response = state === "connected" ? await this.#options.fetchRemote?.(clientUrl) : undefined;
    // A URL such as localhost may reach another member from this machine.
    return response?.name === name ? response : undefined;
  }

  #readLog(name: string): readonly QuorumEvent[] {
    const readNewLines = this.#tails.getOrInsertComputed(name, () => tailLog(name, logPath(this.#dataDir, name)));
    const events = readNewLines().flatMap(({ text }) => (text.includes(" raft=") ? (parseEventFields(parseLogFields(text)) ?? []) : []));
    return events.filter(({ member }) => member === name);
  }
}
