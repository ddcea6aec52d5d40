import { signal } from "@preact/signals";
import type { QuorumFrame } from "../../server/feed/index.js";
import { namesElsewhere, shownState } from "../parts/masters.js";

export interface Happening {
  readonly atMs: number;
  readonly text: string;
  /** A two-word version of `text`. */
  readonly label: string;
  readonly tone: "good" | "warn" | "bad";
}
const KEPT = 100;
export const story = signal<readonly Happening[]>([]);

/** What changed from one frame to the next, in words. Newest first. */
export function happened(before: QuorumFrame, now: QuorumFrame): readonly Happening[] {
  const events: Happening[] = [];
  const say = (text: string, label: string, tone: Happening["tone"]): void => void events.push({ atMs: now.atMs, text, label, tone });
  for (const m of now.members) {
    const was = before.members.find((x) => x.name === m.name);
    const state = shownState(m);
    // A new process does not respond until its store is open.
    if (was?.state === "down" && state === "unreachable") say(`${m.name} is starting`, `${m.name} starting`, "warn");
    else if (was !== undefined && shownState(was) !== state)
      say(`${m.name} is ${state}`, `${m.name} ${state}`, state === "running" || state === "connected" ? "good" : "bad");
  }
  if (now.leader !== before.leader) {
    if (now.leader === null) say(namesElsewhere(now).length > 0 ? "no leader is known here" : "no leader: writes wait", "no leader", "bad");
    else say(`${now.leader} leads in term ${now.term}`, `${now.leader} elected`, "good");
  } else if (now.term > before.term) say(`term ${now.term}`, `term ${now.term}`, "warn");
  return events.reverse();
}
export function tell(before: QuorumFrame, now: QuorumFrame): void {
  const events = happened(before, now);
  if (events.length > 0) story.value = [...events, ...story.value].slice(0, KEPT);
  for (const { label, tone } of [...events].reverse()) addMark(label, tone, Date.now());
}

/** An event in the chart. It uses the browser's clock, like the writes, because a master's clock may have been shifted. */
export type Mark = Omit<Happening, "label"> & { readonly isKill: boolean };
export const marks = signal<readonly Mark[]>([]);
/** A kill and the frame that shows its master down are merged into one mark if they are within this time. */
const SAME_MS = 5_000;

function addMark(text: string, tone: Mark["tone"], atMs: number): void {
  const name = text.split(" ")[0];
  const last = marks.value.findLast((mark) => mark.text.startsWith(`${name} `));
  const isRecent = last !== undefined && Math.abs(atMs - last.atMs) < SAME_MS;
  if (isRecent && text === `${name} down` && last.text === `${name} killed`) return;
  const replaced = isRecent && text === `${name} killed` && last.text === `${name} down` ? last : undefined;
  // A master that was killed from a terminal is only seen to be down.
  const isKill = text === `${name} killed` || text === `${name} down`;
  marks.value = [...marks.value.filter((mark) => mark !== replaced), { atMs, text, tone, isKill }]
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-KEPT);
}
export const markKill = (name: string, atMs: number): void => addMark(`${name} killed`, "bad", atMs);
