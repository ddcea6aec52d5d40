import type { Change } from "../../server/history/index.js";
import { count } from "../parts/text.js";
import { type Known, timeOf } from "./history.js";

const BARS = 96;
/** The times of changes have a resolution of one second. */
const BAR_MS_MIN = 1_000;

interface TimelineProps {
  readonly known: Known;
  readonly shown: readonly Change[];
  readonly moment: number;
  readonly choose: (revision: number | undefined) => void;
}

/** Shows when the changes were made, with a slider over their revisions. */
export function Timeline({ known, shown, moment, choose }: TimelineProps) {
  const { oldest, newest, isWhole } = known;
  const isNow = moment >= newest;
  const atMs = timeOf(moment);
  return (
    <section class="timeline" aria-label="Time">
      <Histogram known={known} shown={shown} moment={moment} />
      <input
        type="range"
        aria-label="Moment"
        min={oldest}
        max={newest}
        value={moment}
        aria-valuetext={isNow ? "now" : `revision ${moment}`}
        onInput={(event) => choose(Number(event.currentTarget.value) >= newest ? undefined : Number(event.currentTarget.value))}
      />
      <p>
        {!isWhole ? (
          <span role="status">
            <progress aria-label="Loading" /> Reading the history, so far up to revision {count(newest)} …
          </span>
        ) : isNow ? (
          <>
            <b>Now</b>, revision {count(newest)}. Move the slider to see the cluster as it was, back to revision {count(oldest)}.
          </>
        ) : (
          <>
            <b>{atMs > 0 ? new Date(atMs).toLocaleTimeString() : "Before"}</b>, revision {count(moment)}{" "}
            <button type="button" onClick={() => choose(undefined)}>
              Back to now
            </button>
          </>
        )}
      </p>
    </section>
  );
}

/** Bars are grouped by time. Each revision is one change, so grouping by revision would make all bars equal. */
function Histogram({ known: { changes }, shown, moment }: Omit<TimelineProps, "choose">) {
  const fromMs = changes.find(({ atMs }) => atMs > 0)?.atMs ?? 0;
  const spanMs = (changes.at(-1)?.atMs ?? 0) - fromMs + 1;
  const barMs = Math.ceil(spanMs / BARS / BAR_MS_MIN) * BAR_MS_MIN;
  const bars = Array.from({ length: Math.ceil(spanMs / barMs) }, () => ({ all: 0, isPast: false }));
  for (const { atMs, revision } of shown) {
    const bar = bars[Math.max(0, Math.floor((atMs - fromMs) / barMs))];
    if (bar === undefined) continue;
    bar.all++;
    bar.isPast ||= revision <= moment;
  }
  const maxCount = Math.max(1, ...bars.map(({ all }) => all));
  const timeLabelAt = (fraction: number): string => new Date(fromMs + fraction * bars.length * barMs).toLocaleTimeString();
  if (fromMs === 0) return null;
  return (
    <figure>
      <figcaption>
        Changes over time, up to {count(maxCount)} in {barMs / 1_000} s
      </figcaption>
      <svg viewBox={`0 0 ${bars.length} 20`} preserveAspectRatio="none" aria-hidden="true">
        {bars.map(({ all, isPast }, i) => {
          const height = all === 0 ? 0 : Math.max(0.6, (20 * all) / maxCount);
          return <rect key={i} class={isPast ? "past" : ""} x={i + 0.1} y={20 - height} width="0.8" height={height} />;
        })}
      </svg>
      <div class="clock">
        {[0, 0.5, 1].map((fraction) => (
          <span key={fraction}>{timeLabelAt(fraction)}</span>
        ))}
      </div>
    </figure>
  );
}
