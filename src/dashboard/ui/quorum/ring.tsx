import { useEffect, useRef } from "preact/hooks";
import type { LinkFrame, MemberFrame, QuorumFrame } from "../../server/feed/index.ts";
import { getDisplayState } from "../parts/masters.ts";

/** The ring is an ellipse, since screens are wider than they are high. */
const RADIUS = { x: 140, y: 92 } as const;
const MARGIN = 48;
const FLIGHT_MS = 450;
/** Messages of one kind from one member to another that are drawn between two frames; there may be thousands. */
const DRAWN_MAX = 3;

interface Point {
  readonly x: number;
  readonly y: number;
}
const placeOf = (i: number, count: number): Point => {
  const angle = (i / count) * 2 * Math.PI - Math.PI / 2;
  return { x: RADIUS.x * Math.cos(angle), y: RADIUS.y * Math.sin(angle) };
};
export function roleOf(member: MemberFrame): string {
  const state = getDisplayState(member);
  return state === "running" ? (member.now?.role ?? state) : state;
}

export interface RingProps {
  readonly frame: QuorumFrame;
  readonly chosen: string;
  readonly choose: (name: string) => void;
}

/** The masters as a ring, with the messages between them. */
export function Ring({ frame, chosen, choose }: RingProps) {
  const { members } = frame;
  const at = new Map(members.map((m, i) => [m.name, placeOf(i, members.length)]));
  const top = -RADIUS.y - MARGIN;
  const bottom = Math.max(-RADIUS.y, ...[...at.values()].map(({ y }) => y)) + MARGIN;
  const lines = new Map<string, LinkFrame & { readonly from: string }>();
  // Both ends tell of a connection; one of them may be down.
  for (const m of members)
    for (const link of m.now?.links ?? []) {
      const pair = [m.name, link.to].sort().join(" ");
      // Only the master that has a fault knows of it, so a line shows the worse of both reports.
      const { isCut = false, delayMs = 0, up = true } = lines.get(pair) ?? {};
      lines.set(pair, { ...link, from: m.name, isCut: isCut || link.isCut, up: up && link.up, delayMs: Math.max(delayMs, link.delayMs) });
    }
  return (
    // biome-ignore lint/a11y/useSemanticElements: a fieldset cannot be a drawing.
    <svg
      class="ring"
      viewBox={`${-RADIUS.x - MARGIN} ${top} ${2 * (RADIUS.x + MARGIN)} ${bottom - top}`}
      role="group"
      aria-label="Masters and their connections"
    >
      {[...lines].map(([pair, { from, to, up, isCut, delayMs }]) => {
        const [a, b] = [at.get(from), at.get(to)];
        const state = isCut ? "cut" : !up ? "down" : delayMs > 0 ? "slow" : "";
        return a && b && <line key={pair} class={state} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />;
      })}
      <Flights frame={frame} at={at} />
      {members.map((m) => (
        <Member key={m.name} member={m} at={at.get(m.name) as Point} isChosen={m.name === chosen} choose={choose} />
      ))}
    </svg>
  );
}

function Member({
  member,
  at,
  isChosen,
  choose,
}: {
  readonly member: MemberFrame;
  readonly at: Point;
  readonly isChosen: boolean;
  readonly choose: RingProps["choose"];
}) {
  const role = roleOf(member);
  return (
    // biome-ignore lint/a11y/useSemanticElements: a button cannot be inside a drawing.
    <g
      class={`member ${role}`}
      role="button"
      tabIndex={0}
      aria-pressed={isChosen}
      aria-label={`${member.name} ${role}`}
      transform={`translate(${at.x} ${at.y})`}
      onClick={() => choose(member.name)}
      onKeyDown={(event) => {
        if (event.key !== "Enter" && event.key !== " ") return;
        event.preventDefault();
        choose(member.name);
      }}
    >
      <rect x="-45" y="-45" width="90" height="90" rx="14" />
      <circle r="36" />
      <text y="-2">{`${member.name} `}</text>
      <text y="14" class="small">
        {role}
      </text>
    </g>
  );
}

/** Dots that fly from member to member: those sent since the last frame. */
function Flights({ frame, at }: { readonly frame: QuorumFrame; readonly at: ReadonlyMap<string, Point> }) {
  const layer = useRef<SVGGElement>(null);
  const before = useRef<QuorumFrame | undefined>(undefined);
  useEffect(() => {
    const last = before.current;
    before.current = frame;
    if (last === undefined || layer.current === null || matchMedia("(prefers-reduced-motion: reduce)").matches) return;
    for (const { from, to, kind, count } of sentBetween(last, frame)) {
      const [a, b] = [at.get(from), at.get(to)];
      if (a && b) for (let i = 0; i < Math.min(count, DRAWN_MAX); i++) fly(layer.current, kind, [a, b], (i * FLIGHT_MS) / DRAWN_MAX);
    }
  }, [frame]);
  return <g ref={layer} />;
}

function fly(layer: SVGGElement, kind: string, [a, b]: readonly [Point, Point], delay: number): void {
  const dot = document.createElementNS("http://www.w3.org/2000/svg", "circle");
  dot.setAttribute("r", "3.5");
  dot.setAttribute("class", `flight ${kind}`);
  layer.append(dot);
  const step = ({ x, y }: Point): Keyframe => ({ transform: `translate(${x}px, ${y}px)` });
  dot.animate([step(a), step(b)], { duration: FLIGHT_MS, delay, fill: "backwards" }).onfinish = () => dot.remove();
}

function sentBetween(last: QuorumFrame, frame: QuorumFrame) {
  return frame.members.flatMap((m) => {
    const links = last.members.find((x) => x.name === m.name)?.now?.links;
    return (m.now?.links ?? []).flatMap(({ to, sent, isCut }) => {
      const had = links?.find((l) => l.to === to)?.sent;
      // Messages are counted before a cut drops them.
      if (had === undefined || isCut) return [];
      return Object.entries(sent).flatMap(([kind, total]) => {
        const count = total - (had[kind] ?? 0);
        return count > 0 ? [{ from: m.name, to, kind, count }] : [];
      });
    });
  });
}
