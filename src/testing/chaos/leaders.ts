import type { StageOptions } from "./stage.ts";

const POLL_MS = 500;
const CHANGES_MAX = 10_000;

export interface LeaderChange {
  readonly atMs: number;
  /** This is undefined while no majority knows a leader. */
  readonly leader: string | undefined;
}

/** Records each change of the leader, for the report's timeline, until the command has exited. */
export async function followLeader({ masters, signal, wait }: StageOptions, changes: LeaderChange[]): Promise<void> {
  while (!signal.aborted && changes.length < CHANGES_MAX) {
    const leader = await masters.leader().catch(() => undefined);
    if (changes.length === 0 || changes.at(-1)?.leader !== leader) changes.push({ atMs: Date.now(), leader });
    await wait(POLL_MS);
  }
}
