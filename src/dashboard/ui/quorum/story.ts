import { signal } from "@preact/signals";
import type { QuorumFrame } from "../../server/feed/index.ts";
import { getDisplayState, remoteMasterNames } from "../parts/masters.ts";

// Builds the dashboard's timeline, which tells the story of the cluster in events such as a master (control-plane process) going down
// or a new leader. The events are derived by comparing consecutive status updates (`QuorumFrame`) from the server. They also appear as
// marks in the latency chart. The chart also gets a mark when the user kills a master with the dashboard's kill button.

export interface TimelineEvent {
  readonly atMs: number;
  readonly text: string;
  /** A two-word version of `text`. */
  readonly label: string;
  readonly tone: "good" | "warn" | "bad";
}
const EVENTS_MAX = 100;
export const timeline = signal<readonly TimelineEvent[]>([]);

/** Describes the changes of master states, leader and term between two updates, newest first. */
export function eventsBetween(before: QuorumFrame, current: QuorumFrame): readonly TimelineEvent[] {
  const events: TimelineEvent[] = [];
  const addEvent = (text: string, label: string, tone: TimelineEvent["tone"]): void => {
    events.push({ atMs: current.atMs, text, label, tone });
  };
  for (const member of current.members) {
    const previous = before.members.find((other) => other.name === member.name);
    const state = getDisplayState(member);
    // A new process does not respond until its store is open.
    if (previous?.state === "down" && state === "unreachable") addEvent(`${member.name} is starting`, `${member.name} starting`, "warn");
    else if (previous !== undefined && getDisplayState(previous) !== state)
      addEvent(`${member.name} is ${state}`, `${member.name} ${state}`, state === "running" || state === "connected" ? "good" : "bad");
  }
  if (current.leader !== before.leader) {
    // The dashboard cannot see the state of masters on other machines, so they may have a leader that this machine does not know of.
    const hasRemoteMasters = remoteMasterNames(current).length > 0;
    const noLeaderText = hasRemoteMasters ? "this machine knows of no leader" : "no leader: writes are blocked until one is elected";
    if (current.leader === null) addEvent(noLeaderText, "no leader", "bad");
    else addEvent(`${current.leader} leads in term ${current.term}`, `${current.leader} elected`, "good");
  } else if (current.term > before.term) addEvent(`term ${current.term}`, `term ${current.term}`, "warn");
  return events.reverse();
}
/** Adds the changes between two updates to the timeline and to the latency chart. */
export function recordEvents(before: QuorumFrame, current: QuorumFrame): void {
  const events = eventsBetween(before, current);
  if (events.length > 0) timeline.value = [...events, ...timeline.value].slice(0, EVENTS_MAX);
  for (const { label, tone } of [...events].reverse()) addMark(label, tone, Date.now());
}

/** An event in the latency chart. Like the chart's samples, it is timed by the browser's clock, because a master's clock may differ. */
export type Mark = Omit<TimelineEvent, "label"> & { readonly isKill: boolean };
export const marks = signal<readonly Mark[]>([]);
/** The marks "m1 killed" (from the kill button) and "m1 down" (from a status update) are merged if they are at most this far apart. */
const MERGE_WINDOW_MS = 5_000;

function addMark(text: string, tone: Mark["tone"], atMs: number): void {
  // If the mark concerns a master, its text begins with the master's name, as in "m1 down".
  const name = text.split(" ")[0];
  const last = marks.value.findLast((mark) => mark.text.startsWith(`${name} `));
  const isRecent = last !== undefined && Math.abs(atMs - last.atMs) < MERGE_WINDOW_MS;
  if (isRecent && text === `${name} down` && last.text === `${name} killed`) return;
  const replaced = isRecent && text === `${name} killed` && last.text === `${name} down` ? last : undefined;
  // "down" counts as a kill too, because that is all the page sees of a kill from the command line.
  const isKill = text === `${name} killed` || text === `${name} down`;
  marks.value = [...marks.value.filter((mark) => mark !== replaced), { atMs, text, tone, isKill }]
    .sort((a, b) => a.atMs - b.atMs)
    .slice(-EVENTS_MAX);
}
export const addKillMarkToChart = (name: string, atMs: number): void => addMark(`${name} killed`, "bad", atMs);
