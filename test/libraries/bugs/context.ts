import type { Watcher } from "../clients/node/watcher.ts";

export const WORK_EVERY_MS = 800;
export const RETRY_MS = 300;
export const LEASE_SECONDS = 8;

/** What a client gets from the driver. It keeps its own record of the truth with `record`, `progress` and `harm`. */
export interface Context<Bug extends string = never> extends Watcher {
  /** The client sends this as its User-Agent, by which the report tells clients apart. */
  readonly name: string;
  /** The correct twin has none. */
  readonly bug?: Bug | undefined;
  /** Notes that the client has completed a piece of work. */
  progress(): void;
  /** Notes damage that the client itself can prove. */
  harm(kind: Harm): void;
  /** Returns a revision that the store is known to have reached. */
  knownRevision(): number;
}

export type Harm = "skipped" | "repeated" | "stalled" | "stale read" | "stored twice" | "flooded" | "wrote without its lock";
