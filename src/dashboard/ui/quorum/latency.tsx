import { useRef } from "preact/hooks";
import { Reading } from "../parts/reading.tsx";
import { formatNumber } from "../parts/text.ts";
import { scaledPx, textScale } from "../parts/text-scale.ts";
import { useWidth } from "../parts/windowed.ts";
import { LABEL_PX, type LabelPosition, placeLabels } from "./labels.ts";
import { CHART_SPAN_MS, type LatencySample, probeState, samples } from "./pulse.ts";
import { type Mark, marks } from "./story.ts";

const HEIGHT = 250;
const MARGIN = { left: 54, right: 14, top: 50, bottom: 24 } as const;
const BASELINE_Y = HEIGHT - MARGIN.bottom;
/** The axis is logarithmic, because a failover takes about a hundred times as long as a normal write. */
const LATENCY_AXIS_LABELS = ["1 ms", "10 ms", "100 ms", "1 s", "10 s"] as const;
/** A newly opened page shows a shorter span, so that its first writes are not crowded into a corner. */
const SPANS_MS = [15_000, 30_000, CHART_SPAN_MS] as const;
/** The ticks divide the time axis into thirds. Tick 0 is the current time, at the right edge. */
const TIME_AXIS_TICKS = [0, 1, 2, 3] as const;

const latencyToY = (ms: number): number =>
  BASELINE_Y - (BASELINE_Y - MARGIN.top) * Math.min(1, Math.log10(Math.max(1, ms)) / (LATENCY_AXIS_LABELS.length - 1));

/**
 * Charts the latency of the test writes that the dashboard sends, and marks events such as a leader election or the kill of a master
 * (a control-plane process).
 */
export function Latency() {
  const container = useRef<HTMLDivElement>(null);
  const width = useWidth(container) / textScale.value;
  const nowMs = Date.now();
  // Both data sources are Preact signals, sorted oldest first. `samples` (from pulse.ts, which sends the periodic test writes) holds the
  // result of each write. `marks` (from story.ts, which tracks changes in the cluster) holds one `Mark` for each event to draw.
  const visibleSamples = samples.value.filter(({ atMs }) => atMs > nowMs - CHART_SPAN_MS);
  const spanMs = SPANS_MS.find((ms) => nowMs - ms <= (visibleSamples[0]?.atMs ?? nowMs)) ?? CHART_SPAN_MS;
  const right = Math.max(MARGIN.left, width - MARGIN.right);
  const timeToX = (atMs: number): number => Math.max(MARGIN.left, right - ((right - MARGIN.left) * (nowMs - atMs)) / spanMs);
  // `ms` is a write's latency, and is undefined if the write failed. `failedSinceMs` is when a series of failures began.
  const points = visibleSamples.flatMap(({ atMs, ms }) =>
    ms === undefined ? [] : [`${timeToX(atMs).toFixed(1)} ${latencyToY(ms).toFixed(1)}`],
  );
  const visibleMarks = marks.value.filter(({ atMs }) => atMs > nowMs - spanMs);
  const positions = placeLabels(visibleMarks.map((mark) => ({ ...mark, x: timeToX(mark.atMs) })));
  return (
    <section aria-label="Write latency measured by this page">
      <header>
        <h2>Write latency, from this page</h2>
        <Reading read={probeState.value}>{() => <Summary visibleSamples={visibleSamples} />}</Reading>
      </header>
      <div ref={container} class="latency">
        <svg
          viewBox={`0 0 ${width} ${HEIGHT}`}
          width={scaledPx(width)}
          height={scaledPx(HEIGHT)}
          role="img"
          aria-label={["Chart of the last writes", ...visibleMarks.map((mark) => mark.text)].join("; ")}
        >
          {LATENCY_AXIS_LABELS.map((text, i) => (
            <g key={text} transform={`translate(0 ${latencyToY(10 ** i)})`}>
              <path class="axis" d={`M${MARGIN.left} 0H${right}`} />
              <text x={MARGIN.left - 8} y="4" text-anchor="end">
                {text}
              </text>
            </g>
          ))}
          {TIME_AXIS_TICKS.map((i) => (
            <text key={i} x={timeToX(nowMs - (i * spanMs) / 3)} y={HEIGHT - 4} text-anchor={i === 0 ? "end" : "middle"}>
              {i === 0 ? "now" : `${(i * spanMs) / 3_000} s ago`}
            </text>
          ))}
          {visibleSamples.flatMap(({ atMs, failedSinceMs }) =>
            failedSinceMs === undefined
              ? []
              : [
                  <path
                    key={atMs}
                    class="outage"
                    d={`M${timeToX(failedSinceMs)} ${MARGIN.top}H${timeToX(atMs) + 1}V${BASELINE_Y}H${timeToX(failedSinceMs)}z`}
                  />,
                ],
          )}
          <path class="trace" d={points.map((point, i) => `${i === 0 ? "M" : "L"}${point}`).join("")} />
          <path class="dots" d={points.map((point) => `M${point}h0`).join("")} />
          {visibleMarks.map((mark, i) => (
            <EventMarker key={`${mark.atMs} ${mark.text}`} mark={mark} x={timeToX(mark.atMs)} labelPosition={positions[i]} />
          ))}
        </svg>
      </div>
    </section>
  );
}

/**
 * Draws one event as a vertical line. The line starts below the label rows, so that it does not cross any text. A short
 * tick next to the label continues the line. `tone` is the CSS class that sets the color.
 */
function EventMarker({
  mark: { text, tone },
  x,
  labelPosition,
}: {
  readonly mark: Mark;
  readonly x: number;
  readonly labelPosition: LabelPosition | undefined;
}) {
  // `labelPosition` is undefined if there is no room for the label. `labelPosition.from` is the label's left edge.
  const isLeft = labelPosition !== undefined && labelPosition.from < x;
  return (
    <g class={`marked ${tone}`} transform={`translate(${x} 0)`}>
      <title>{text}</title>
      <path d={`M0 ${MARGIN.top}V${BASELINE_Y}`} />
      {labelPosition && (
        <g transform={`translate(0 ${labelPosition.row * LABEL_PX.height})`}>
          <path d={`M0 0v${LABEL_PX.height}`} />
          <text x={isLeft ? -LABEL_PX.gap : LABEL_PX.gap} y="12" text-anchor={isLeft ? "end" : "start"}>
            {text}
          </text>
        </g>
      )}
    </g>
  );
}

/** Summarizes exactly the points that are drawn. */
function Summary({ visibleSamples }: { readonly visibleSamples: readonly LatencySample[] }) {
  const last = visibleSamples.at(-1);
  if (last === undefined) return <p class="faint">Measuring …</p>;
  if (last.ms === undefined)
    return <p class="bad">No write was acknowledged for {Math.round((last.atMs - (last.failedSinceMs ?? last.atMs)) / 1_000)} s</p>;
  const latenciesMs = visibleSamples.flatMap(({ ms }) => ms ?? []).sort((a, b) => a - b);
  const medianMs = latenciesMs[Math.floor(latenciesMs.length / 2)] ?? 0;
  return (
    <p class="faint">
      median <b>{formatNumber(medianMs)} ms</b>, longest <b>{formatNumber(latenciesMs.at(-1) ?? 0)} ms</b>
    </p>
  );
}
