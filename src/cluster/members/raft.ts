import { parseLogFields } from "../../lib/host/index.ts";
import {
  EVENTS_MAX,
  type MemberReport,
  mergeEvents,
  parseEventFields,
  type QuorumEvent,
  type RaftReport,
  type ReportedMember,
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

  constructor(dataDir: string, options: RaftObserverOptions = {}) {
    this.#dataDir = dataDir;
    this.#options = options;
  }

  async read({ members }: Pick<ClusterView, "members">): Promise<RaftReport> {
    const reported = await Promise.all(members.map((member) => this.#readMember(member)));
    const events = [...this.#events.values()].flat().sort((a, b) => a.atMs - b.atMs);
    const current = reported.filter((_, i) => members[i]?.state !== "removed");
    return { members: current, events, story: tellStory(events).map(({ text }) => text) };
  }

  async #readMember(member: MemberView): Promise<ReportedMember> {
    const { name, state } = member;
    const response = await this.#query(member);
    const { eventsMax = EVENTS_MAX } = this.#options;
    const events = mergeEvents([...(this.#events.get(name) ?? []), ...this.#readLog(name), ...(response?.events ?? [])]);
    this.#events.set(name, events.toSorted((a, b) => a.atMs - b.atMs).slice(-eventsMax));
    if (response === undefined) return { name, role: "unknown", why: state === "down" || state === "paused" ? state : "unknown" };
    const { events: _, ...report } = response;
    return report;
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
