import type { Watcher } from "../clients/node/watcher.ts";
import type { Side } from "../record.ts";

export const WORK_EVERY_MS = 800;
export const RETRY_MS = 300;
export const LEASE_SECONDS = 8;

/** What a client gets when it starts. It keeps its own record of the truth with `record`, `progress` and `harm`. */
export interface Context<Bug extends string = never> extends Watcher {
  /** The client sends this as its User-Agent. */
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

/** Returns the key prefix or the namespace of a client. */
export const scopeOf = ({ name, side }: { readonly name: string; readonly side: Side }): string => (side === "api" ? name : `${name}/`);
