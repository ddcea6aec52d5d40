import { RaftObserver } from "../../cluster/members/index.ts";
import { type QuorumEvent, type StoryLine, tellStory } from "../../store/raft/story/index.ts";
import type { ClusterMasters } from "./masters.ts";

const EVENTS_PER_MASTER_MAX = 10_000;

/** A master led from `startMs`. Without `endMs`, no master has reported the end of that. */
export interface Leadership {
  readonly master: string;
  readonly term: number;
  readonly startMs: number;
  readonly endMs?: number;
}

export interface RaftTimeline {
  readonly leaders: readonly Leadership[];
  readonly story: readonly StoryLine[];
}

/** A killed leader reports nothing, so its time ends when a later term has a winner. The timeline draws the fault over that. */
function listLeaderships(events: readonly QuorumEvent[]): readonly Leadership[] {
  return events.flatMap(({ kind, member: master, term, atMs: startMs }, i) => {
    if (kind !== "won") return [];
    const end = events.slice(i + 1).find((event) => (event.kind === "steppedDown" ? event.member === master : event.kind === "won"));
    return { master, term, startMs, ...(end && { endMs: end.atMs }) };
  });
}

/** Reads what Raft has decided during the run from the masters' logs, for the report's timeline. */
export async function readRaftTimeline(dataDir: string, masters: ClusterMasters): Promise<RaftTimeline> {
  const { events, members } = await new RaftObserver(dataDir, { eventsMax: EVENTS_PER_MASTER_MAX }).read(await masters.observe());
  return { leaders: listLeaderships(events), story: tellStory(events, members) };
}
