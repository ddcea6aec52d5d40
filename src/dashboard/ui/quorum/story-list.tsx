import type { RaftStoryFrame } from "../../server/feed/index.ts";
import { readValue, useJson } from "../parts/read.ts";
import { type TimelineEvent, timeline } from "./story.ts";

const STORY_REFRESH_MS = 1_000;
const TONES: Readonly<Record<string, TimelineEvent["tone"]>> = { won: "good", discarded: "bad", steppedDown: "bad" };

/** Shows the masters' own account of Raft, which misses nothing while this view is closed, among the changes that the page has seen. */
export function LiveEvents() {
  const [read] = useJson<RaftStoryFrame>("/trimast/raft", { refreshMs: STORY_REFRESH_MS });
  const { lines = [], unknown = [] } = readValue(read) ?? {};
  const told = lines.map(({ atMs, kind, text }): TimelineEvent => ({ atMs, text, label: kind, tone: TONES[kind] ?? "warn" })).reverse();
  const gap = read.kind === "known" || read.kind === "loading" ? "" : "The masters' account of Raft cannot be read now.";
  const note = unknown.length > 0 ? `What ${unknown.join(", ")} decided is unknown from here.` : gap;
  return <EventList events={[...timeline.value, ...told].sort((a, b) => b.atMs - a.atMs)} note={note} />;
}

/** Lists the masters' timeline events, newest first. */
export const EventList = ({ events, note = "" }: { readonly events: readonly TimelineEvent[]; readonly note?: string }) => (
  <section class="story" aria-label="What happened">
    <h2>What happened</h2>
    {note !== "" && <p class="faint">{note}</p>}
    {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too. */}
    <ol tabIndex={0} aria-label="Newest first">
      {events.map((s) => (
        <li key={`${s.atMs} ${s.text}`} class={s.tone}>
          <time>{new Date(s.atMs).toLocaleTimeString()}</time> {s.text}
        </li>
      ))}
    </ol>
  </section>
);
