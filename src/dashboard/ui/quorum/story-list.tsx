import type { TimelineEvent } from "./story.ts";

/** Lists the masters' timeline events, newest first. */
export const EventList = ({ events }: { readonly events: readonly TimelineEvent[] }) => (
  <section class="story" aria-label="What happened">
    <h2>What happened</h2>
    {events.length === 0 && <p class="faint">Nothing since this page was opened. Kill a master and see.</p>}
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
