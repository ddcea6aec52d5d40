import type { Change } from "../../server/history/index.js";
import { count } from "../parts/text.js";
import { type Known, timeOf } from "./history.js";

const BARS = 96;
const CHART_HEIGHT = 20;
const BAR_HEIGHT_MIN = 0.6;
/** The times of changes have a resolution of one second. */
const BAR_MS_MIN = 1_000;

interface TimelineProps {
  readonly known: Known;
  readonly shown: readonly Change[];
  readonly moment: number;
  readonly choose: (revision: number | undefined) => void;
}

/**
 * The time slider of the dashboard's history page: a histogram of the changes to the cluster, and a slider that selects
 * the revision to view. Selecting `undefined` returns to the present.
 */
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
        {!isWhole && (
          <span role="status">
            <progress aria-label="Loading" /> Reading the history, so far up to revision {count(newest)} …
          </span>
        )}
        {isWhole && isNow && (
          <>
            <b>Now</b>, revision {count(newest)}. Move the slider to see the cluster as it was, back to revision {count(oldest)}.
          </>
        )}
        {isWhole && !isNow && (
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
  const bars = Array.from({ length: Math.ceil(spanMs / barMs) }, () => ({ changeCount: 0, isPast: false }));
  for (const { atMs, revision } of shown) {
    const bar = bars[Math.max(0, Math.floor((atMs - fromMs) / barMs))];
    if (bar === undefined) continue;
    bar.changeCount++;
    bar.isPast ||= revision <= moment;
  }
  const maxCount = Math.max(1, ...bars.map(({ changeCount }) => changeCount));
  const timeLabelAt = (fraction: number): string => new Date(fromMs + fraction * bars.length * barMs).toLocaleTimeString();
  if (fromMs === 0) return null;
  return (
    <figure>
      <figcaption>
        Changes over time, up to {count(maxCount)} in {barMs / 1_000} s
      </figcaption>
      <svg viewBox={`0 0 ${bars.length} ${CHART_HEIGHT}`} preserveAspectRatio="none" aria-hidden="true">
        {bars.map(({ changeCount, isPast }, i) => {
          const height = changeCount === 0 ? 0 : Math.max(BAR_HEIGHT_MIN, (CHART_HEIGHT * changeCount) / maxCount);
          return <rect key={i} class={isPast ? "past" : ""} x={i + 0.1} y={CHART_HEIGHT - height} width="0.8" height={height} />;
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
