import { setTimeout as sleep } from "node:timers/promises";
import { controlPost, type ProbeAnswer } from "../../cluster/control/index.js";
import { controlSocketPath, isRemoteMaster, readClusterFile } from "../../cluster/directory/index.js";
import { PULSE_AGAIN_MS, PULSE_MS_MAX } from "./limits.js";

export type PulseResult = ProbeAnswer | "noWrite" | "unknown";

/**
 * Returns a function that commits an entry which changes nothing. It measures the cluster and not the master that serves the page, which may
 * be cut off: it tries the last known leader first, and then all masters of this machine.
 */
export function createPulse(dataDir: string, ownName: string): () => Promise<PulseResult> {
  let leader = ownName;
  return async () => {
    const masters = readClusterFile(dataDir)?.spec.masters ?? [];
    const local = masters.filter((master) => !isRemoteMaster(dataDir, master)).map(({ name }) => name);
    const deadlineMs = performance.now() + PULSE_MS_MAX;
    const probe = (name: string): Promise<ProbeAnswer> =>
      controlPost<ProbeAnswer>(controlSocketPath(dataDir, name), "/probe", {}, { timeoutMs: PULSE_MS_MAX });
    const attempts = [probe(local.includes(leader) ? leader : ownName)];
    for (;;) {
      const round = sleep(PULSE_AGAIN_MS, undefined);
      const answer = await Promise.race([Promise.any(attempts).catch(() => undefined), round]);
      if (answer !== undefined) {
        leader = answer.leader;
        return answer;
      }
      // A master that is down refuses at once, and the others are then tried without a pause.
      if (attempts.length > 1) await round;
      if (performance.now() > deadlineMs) return local.length === masters.length ? "noWrite" : "unknown";
      attempts.push(...local.map(probe));
    }
  };
}
