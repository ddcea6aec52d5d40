import { type Result, s as svg } from "hastscript";
import { type Party, toPartyKey } from "../../faults/calls/index.ts";
import { effectOf, formatVictims, toFlagName } from "../../faults/chaos/index.ts";
import { type Mark, SLOW_CALL_MS } from "../../faults/experience/index.ts";
import { formatShortDuration, toProcessName } from "../../faults/table/index.ts";
import type { ChaosResult } from "./result.ts";

// Draws a period of a chaos run as SVG: faults as bands, a lane for each replica with its calls, and the masters' roles below.

const WIDTH = 1_120;
const LABEL_WIDTH = 130;
const RIGHT_MARGIN = 12;
const HEADER_HEIGHT = 62;
const LANE_HEIGHT = 104;
const ROLE_HEIGHT = 18;
const AXIS_HEIGHT = 26;
/** Calls that fall into the same cell of this size are drawn once, so that the picture's size does not depend on their number. */
const CELL_PIXELS = 4;
const WAIT_GRID_MS = [1, 100, 10_000] as const;
/** A lane spans this many powers of ten, from 1 ms. */
const WAIT_DECADES = 5;
const TICK_STEPS_S = [1, 2, 5, 10, 30, 60, 120, 300, 600, 1_800, 3_600, 21_600] as const;
const TICKS_MAX = 12;
const LABEL_CHAR_PIXELS = 7;

/** Something that lies outside the period is null. */
type Shape = Result | null;

export interface Period {
  readonly fromMs: number;
  readonly toMs: number;
}
interface Scale extends Period {
  readonly x: (ms: number) => number;
}

const tip = (text: string): Shape => svg("title", {}, text);
const text = (kind: string, x: number, y: number, content: string): Shape => svg("text", { class: kind, x, y }, content);
const overlaps = ({ fromMs, toMs }: Period, startMs: number, endMs: number): boolean => startMs <= toMs && endMs >= fromMs;

interface Bar {
  readonly kind: string;
  readonly startMs: number;
  readonly endMs: number;
  readonly y: number;
  readonly height: number;
  readonly title: string;
}

function bar(scale: Scale, { kind, startMs, endMs, y, height, title }: Bar): Shape {
  if (!overlaps(scale, startMs, endMs)) return null;
  const x = scale.x(startMs);
  return svg("rect", { class: kind, x, y, width: Math.max(3, scale.x(endMs) - x), height }, tip(title));
}

const toLaneName = ({ side, instance }: Party): string => `${toProcessName(instance)}, ${side === "api" ? "API" : "store"}`;

function describeMark({ count, outcome, method, master, waitMs }: Mark): string {
  const longest = `${formatShortDuration(waitMs)} for ${method}${master && ` at ${master}`}`;
  return count === 1 ? `${outcome}: ${longest}` : `${count} calls ${outcome}; the longest waited ${longest}`;
}

/** A call is a bar from its beginning to its end. The longer it waited, the higher it lies. */
function drawLane({ report }: ChaosResult, party: Party, scale: Scale, top: number): Shape[] {
  const floor = top + LANE_HEIGHT - 16;
  const toY = (ms: number): number =>
    Math.round(floor - (Math.min(WAIT_DECADES, Math.log10(Math.max(1, ms))) * (LANE_HEIGHT - 26)) / WAIT_DECADES);
  const isOwn = (other: Party): boolean => other.side === party.side && other.instance === party.instance;
  const cells = new Map<string, Mark>();
  for (const mark of report.relay.marks) {
    if (!isOwn(mark) || !overlaps(scale, mark.startMs, mark.startMs + mark.waitMs)) continue;
    const key = `${mark.outcome} ${Math.floor(scale.x(mark.startMs) / CELL_PIXELS)} ${Math.floor(toY(mark.waitMs) / (2 * CELL_PIXELS))}`;
    const existing = cells.get(key);
    cells.set(key, {
      ...(existing === undefined || mark.waitMs > existing.waitMs ? mark : existing),
      count: mark.count + (existing?.count ?? 0),
    });
  }
  const calls = [...cells.values()].map((mark) => {
    const kind = mark.outcome === "answered" && mark.waitMs >= SLOW_CALL_MS ? "slow" : mark.outcome;
    return bar(scale, {
      kind,
      startMs: mark.startMs,
      endMs: mark.startMs + mark.waitMs,
      y: toY(mark.waitMs) - 2,
      height: 4,
      title: describeMark(mark),
    });
  });
  const gaps = new Map(report.relay.disconnections.filter(isOwn).map((gap) => [scale.x(gap.startMs), gap]));
  return [
    svg("path", { class: "rule", d: `M0 ${top + LANE_HEIGHT}H${WIDTH}` }),
    text("name", 0, top + 16, toLaneName(party)),
    ...WAIT_GRID_MS.map((ms) => svg("path", { class: "grid", d: `M${LABEL_WIDTH} ${toY(ms)}H${WIDTH - RIGHT_MARGIN}` })),
    ...WAIT_GRID_MS.map((ms) => text("tick end", LABEL_WIDTH - 6, toY(ms) + 4, ms < 1_000 ? `${ms} ms` : `${ms / 1_000} s`)),
    ...[...gaps.values()].map((gap) =>
      bar(scale, {
        ...gap,
        kind: "unconnected",
        y: floor + 7,
        height: 5,
        title: `no connection for ${formatShortDuration(gap.endMs - gap.startMs)}`,
      }),
    ),
    ...report.faults
      .filter(({ services }) => services?.includes(party.instance))
      .map((fault) => bar(scale, { ...fault, kind: "harmed", y: top + 3, height: 4, title: toFlagName(fault.name) })),
    ...calls,
  ];
}

function drawRoles({ report }: ChaosResult, master: string, scale: Scale, top: number): Shape[] {
  const place = { y: top + 5, height: ROLE_HEIGHT - 8 };
  const { leaders, story } = report.raft;
  const terms = leaders
    .filter((leadership) => leadership.master === master)
    .map(({ term, startMs, endMs = report.endMs }) => {
      const title = story.find((line) => line.kind === "won" && line.term === term)?.text ?? `${master} leads`;
      return { ...place, kind: "leader", startMs, endMs, title };
    });
  // A rolling restart lists all masters, but takes only one away at a time.
  const harms = report.faults
    .filter(({ name, victims }) => victims.includes(master) && name !== "rolling-restart")
    .map((fault) => ({ ...fault, ...place, kind: `harmed ${effectOf(fault)}`, title: `${toFlagName(fault.name)} of ${master}` }));
  const follows = { ...place, kind: "follower", startMs: report.startMs, endMs: report.endMs, title: `${master} does not lead` };
  return [text("name", 0, top + 14, master), ...[follows, ...terms, ...harms].map((one) => bar(scale, one))];
}

function drawFaults({ report }: ChaosResult, scale: Scale, bottom: number): Shape[] {
  const labelEnds = [0, 0];
  return report.faults.flatMap((fault) => {
    const { name, startMs, healedMs } = fault;
    if (!overlaps(scale, startMs, healedMs)) return [];
    const label = toFlagName(name);
    const x = Math.min(scale.x(startMs), WIDTH - label.length * LABEL_CHAR_PIXELS);
    const row = labelEnds.findIndex((end) => end <= x);
    if (row >= 0) labelEnds[row] = x + (label.length + 1) * LABEL_CHAR_PIXELS;
    const band = bar(scale, {
      kind: "band",
      startMs,
      endMs: healedMs,
      y: 32,
      height: bottom - 32,
      title: `${label} ${formatVictims(fault)}`.trimEnd(),
    });
    return row < 0 ? [band] : [band, text("fault", x, 26 - 13 * row, label)];
  });
}

function drawFindings({ verdict: { findings } }: ChaosResult, scale: Scale): Shape[] {
  let freeX = 0;
  return findings
    .map((finding, i) => ({ ...finding, number: i + 1 }))
    .sort((a, b) => (a.atMs ?? 0) - (b.atMs ?? 0))
    .flatMap(({ atMs, fails, kind, number }) => {
      if (atMs === undefined || !overlaps(scale, atMs, atMs)) return [];
      const x = Math.max(scale.x(atMs), freeX);
      freeX = x + 19;
      const circle = svg("circle", { class: fails ? "failure" : "warning", cx: x, cy: 46, r: 9 });
      return svg("a", { href: `#finding-${number}` }, tip(kind), circle, text("number", x, 50, `${number}`));
    });
}

function drawAxis({ report: { startMs } }: ChaosResult, scale: Scale, y: number): Shape[] {
  const stepMs = 1_000 * (TICK_STEPS_S.find((seconds) => (scale.toMs - scale.fromMs) / 1_000 / seconds <= TICKS_MAX) ?? 86_400);
  const ticks: Shape[] = [];
  for (let ms = Math.ceil((scale.fromMs - startMs) / stepMs) * stepMs; startMs + ms <= scale.toMs; ms += stepMs)
    ticks.push(text("tick middle", scale.x(startMs + ms), y + 17, `${ms / 1_000} s`));
  return ticks;
}

export function drawTimeline(result: ChaosResult, period: Period): Shape {
  const { fromMs, toMs } = period;
  const share = (ms: number): number => Math.min(1, Math.max(0, (ms - fromMs) / Math.max(1, toMs - fromMs)));
  const scale = { ...period, x: (ms: number) => Math.round(LABEL_WIDTH + share(ms) * (WIDTH - LABEL_WIDTH - RIGHT_MARGIN)) };
  const parties = [...new Map(result.report.relay.marks.map((mark) => [toPartyKey(mark), mark])).values()];
  parties.sort((a, b) => toLaneName(a).localeCompare(toLaneName(b)));
  const rolesTop = HEADER_HEIGHT + parties.length * LANE_HEIGHT + 4;
  const bottom = rolesTop + result.report.masters.length * ROLE_HEIGHT;
  const parts = [
    ...drawFaults(result, scale, bottom),
    ...parties.flatMap((party, i) => drawLane(result, party, scale, HEADER_HEIGHT + i * LANE_HEIGHT)),
    ...result.report.masters.flatMap((master, i) => drawRoles(result, master, scale, rolesTop + i * ROLE_HEIGHT)),
    ...drawAxis(result, scale, bottom),
    ...drawFindings(result, scale),
  ];
  return svg("svg", { viewBox: `0 0 ${WIDTH} ${bottom + AXIS_HEIGHT}`, "aria-label": "Timeline of faults and calls" }, parts);
}
