import { formatNumber } from "../parts/text.ts";
import { describeTimeOf, type LoadedHistory, type OrderedChange } from "./history.ts";

const BARS = 96;
const CHART_HEIGHT = 20;
const BAR_HEIGHT_MIN = 0.6;
/** The times of changes have a resolution of one second. */
const BAR_MS_MIN = 1_000;

interface TimelineProps {
  readonly loadedHistory: LoadedHistory;
  readonly visibleChanges: readonly OrderedChange[];
  readonly selectedRevision: number;
  readonly onSelect: (revision: number | undefined) => void;
}

/**
 * The time slider of the dashboard's history page: a histogram of the changes to the cluster, and a slider that selects
 * the revision to view. Selecting `undefined` returns to the present.
 */
export function Timeline({ loadedHistory, visibleChanges, selectedRevision, onSelect }: TimelineProps) {
  const { oldest, newest, isWhole: isFullyLoaded } = loadedHistory;
  const isNow = selectedRevision >= newest;
  return (
    <section class="timeline" aria-label="Time">
      <Histogram loadedHistory={loadedHistory} visibleChanges={visibleChanges} selectedRevision={selectedRevision} />
      <input
        type="range"
        aria-label="Revision"
        min={oldest}
        max={newest}
        value={selectedRevision}
        aria-valuetext={isNow ? "now" : `revision ${selectedRevision}`}
        onInput={(event) => onSelect(Number(event.currentTarget.value) >= newest ? undefined : Number(event.currentTarget.value))}
      />
      <p>
        {!isFullyLoaded && (
          <span role="status">
            <progress aria-label="Loading" /> Reading the history, so far up to revision {formatNumber(newest)} …
          </span>
        )}
        {isFullyLoaded && isNow && (
          <>
            <b>Now</b>, revision {formatNumber(newest)}. Move the slider to see the cluster as it was, back to revision{" "}
            {formatNumber(oldest)}.
          </>
        )}
        {isFullyLoaded && !isNow && (
          <>
            <b>Revision {formatNumber(selectedRevision)}</b>, {describeTimeOf(selectedRevision)}{" "}
            <button type="button" onClick={() => onSelect(undefined)}>
              Back to now
            </button>
          </>
        )}
      </p>
    </section>
  );
}

/** Bars are grouped by time. Each revision is one change, so grouping by revision would make all bars equal. */
function Histogram({ loadedHistory: { changes }, visibleChanges, selectedRevision }: Omit<TimelineProps, "onSelect">) {
  const fromMs = changes.find(({ notBeforeMs }) => notBeforeMs > 0)?.notBeforeMs ?? 0;
  const spanMs = (changes.at(-1)?.notBeforeMs ?? 0) - fromMs + 1;
  const barMs = Math.ceil(spanMs / BARS / BAR_MS_MIN) * BAR_MS_MIN;
  const bars = Array.from({ length: Math.ceil(spanMs / barMs) }, () => ({ changeCount: 0, isPast: false }));
  for (const { notBeforeMs, revision } of visibleChanges) {
    const bar = bars[Math.max(0, Math.floor((notBeforeMs - fromMs) / barMs))];
    if (bar === undefined) continue;
    bar.changeCount++;
    bar.isPast ||= revision <= selectedRevision;
  }
  const maxCount = Math.max(1, ...bars.map(({ changeCount }) => changeCount));
  const timeLabelAt = (fraction: number): string => new Date(fromMs + fraction * bars.length * barMs).toLocaleTimeString();
  if (fromMs === 0) return null;
  return (
    <figure>
      <figcaption>
        Changes over time. Each bar covers {barMs / 1_000} s, and the tallest represents {formatNumber(maxCount)}.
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
