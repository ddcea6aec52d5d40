import type { MasterFailure } from "../control/index.ts";
import type { MasterProcess } from "../directory/index.ts";
import type { SpawnedMaster } from "./spawn.ts";

export interface Run {
  readonly process: SpawnedMaster;
  /** As the cluster's file names it. */
  readonly entry: MasterProcess;
  state: "spawned" | "awaitingSnapshot" | "listening" | "serving";
  leader: string;
  term: number;
  isExitExpected: boolean;
  isRecorded: boolean;
  readonly tail: string[];
}

export const isListening = ({ state }: Run): boolean => state === "listening" || state === "serving";

/** The masters that a supervisor has spawned and that have not exited, with a way to wait for a change among them. */
export class MasterRuns extends Map<string, Run> {
  /** Why a master could not start, by its name. */
  readonly failures = new Map<string, MasterFailure>();
  readonly #listeners = new Set<() => void>();

  named(matches: (run: Run) => boolean): readonly string[] {
    return [...this].flatMap(([name, run]) => (matches(run) ? [name] : [])).sort();
  }

  /** Returns a function that removes the listener. */
  onChange(listener: () => void): () => void {
    this.#listeners.add(listener);
    return () => void this.#listeners.delete(listener);
  }

  notify(): void {
    for (const listener of [...this.#listeners]) listener();
  }

  until(holds: () => boolean): Promise<void> {
    return new Promise((resolve) => {
      const check = (): void => {
        if (!holds()) return;
        stopListening();
        resolve();
      };
      const stopListening = this.onChange(check);
      check();
    });
  }
}
