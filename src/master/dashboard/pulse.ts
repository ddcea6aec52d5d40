import { setTimeout as sleep } from "node:timers/promises";
import { controlPost, type ProbeAnswer } from "../../cluster/control/index.ts";
import { controlSocketPath, isRemoteMaster, readClusterFile } from "../../cluster/directory/index.ts";
import { PULSE_AGAIN_MS, PULSE_LATE_MS_MAX, PULSE_MS_MAX } from "./limits.ts";

export type PulseResult = ProbeAnswer | "noWrite" | "slow" | "unknown";

/**
 * Returns a function that commits an entry which changes nothing. It measures the cluster and not the master that serves the page, which may
 * be cut off: it tries the last known leader first, and then all masters of this machine. The write of an earlier call counts too, so that
 * a cluster whose writes take longer than one call is not reported as taking none.
 */
export function createPulse(dataDir: string, ownName: string): () => Promise<PulseResult> {
  let leader = ownName;
  const pending = new Set<Promise<ProbeAnswer>>();
  /** A slow cluster acknowledges its writes in batches, so a silence proves nothing until it has outlasted the last write by far. */
  let slowUntilMs = 0;
  const probe = (name: string): void => {
    const attempt = controlPost<ProbeAnswer>(controlSocketPath(dataDir, name), "/probe", {}, { timeoutMs: PULSE_LATE_MS_MAX });
    pending.add(attempt);
    attempt.then(
      ({ ms }) => {
        pending.delete(attempt);
        slowUntilMs = performance.now() + 2 * ms;
      },
      () => pending.delete(attempt),
    );
  };
  return async () => {
    const masters = readClusterFile(dataDir)?.spec.masters ?? [];
    const local = masters.filter((master) => !isRemoteMaster(dataDir, master)).map(({ name }) => name);
    const deadlineMs = performance.now() + PULSE_MS_MAX;
    probe(local.includes(leader) ? leader : ownName);
    for (let isFirstRound = true; ; isFirstRound = false) {
      const round = sleep(PULSE_AGAIN_MS, undefined);
      const answer = await Promise.race([Promise.any(pending).catch(() => undefined), round]);
      if (answer !== undefined) {
        leader = answer.leader;
        return answer;
      }
      // A master that is down refuses at once, and the others are then tried without a pause.
      if (!isFirstRound) await round;
      if (performance.now() > deadlineMs) {
        if (performance.now() < slowUntilMs) return "slow";
        return local.length === masters.length ? "noWrite" : "unknown";
      }
      for (const name of local) probe(name);
    }
  };
}
