import type { ClientNote } from "../injector/index.ts";
import type { ClientEvent } from "../table/index.ts";
import { type Occurrence, toClientKey } from "./finding.ts";

/** A line of a journal. `source` names the journal, and `master` the master that wrote it. */
export type Entry = (ClientEvent | ClientNote) & { readonly source: string; readonly master: string };
export type EntryOf<Kind extends Entry["kind"]> = Extract<Entry, { readonly kind: Kind }>;

/** The later times of a fault are Infinity until it has reached that stage. */
export interface FaultTimes {
  readonly startMs: number;
  readonly endMs: number;
  readonly healedMs: number;
  /** The fault is aimed at these instances. */
  readonly services?: readonly string[] | undefined;
}

/** Returns when the instance first exited at or after that time, or Infinity. */
export type FindExit = (instance: string, sinceMs: number) => number;

export type Report = (occurrence: Occurrence) => void;

/** A watch's ID is unique only within its journal. */
export const toWatchKey = ({ source, watch }: { readonly source: string; readonly watch?: number }): string => `${source} ${watch}`;
/** Returns a key that is equal for a watch and its resumptions. */
export const toScopeKey = (watch: EntryOf<"watch opened">): string => `${toClientKey(watch)}\n${watch.resource}\n${watch.selection}`;
