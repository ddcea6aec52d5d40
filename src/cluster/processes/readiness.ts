import { MasterFailed, MastersEnded, NotReadyInTime } from "../directory/index.ts";

import { isListening, type MasterRuns } from "./master-runs.ts";

interface ReadinessOptions {
  readonly timeoutMs: number;
  /** How long to wait for the remaining APIs once the cluster is usable. */
  readonly lastApisMs: number;
  readonly countMembers: () => number;
  /** Returns how many masters were started together and are expected to keep running. */
  readonly countStarted: () => number;
  /** Returns the name of a master without which clients cannot use the cluster. */
  readonly getRequiredMaster: () => string | undefined;
}

/** Resolves with the masters whose API is still loading when the cluster is usable, or rejects with the reason why it is not. */
export function waitUntilReady(runs: MasterRuns, options: ReadinessOptions): Promise<readonly string[]> {
  const { timeoutMs, lastApisMs } = options;
  const countMajority = (): number => Math.floor(options.countMembers() / 2) + 1;
  let majority = countMajority();
  const hasLeader = (): boolean => runs.named((run) => run.leader !== "").length >= majority;
  const unready = () => runs.named((run) => run.state !== "serving");
  const isUsable = (): boolean => hasLeader() && servesClients(runs, majority, options.getRequiredMaster());
  return new Promise((resolve, reject) => {
    let lastApis: NodeJS.Timeout | undefined;
    const finish = (settle: () => void): void => {
      clearTimeout(timer);
      clearTimeout(lastApis);
      stopListening();
      settle();
    };
    const succeed = (): void => finish(() => resolve(unready()));
    const check = (): void => {
      const [failed] = runs.failures;
      if (failed !== undefined) return finish(() => reject(new MasterFailed(...failed)));
      const left = runs.size;
      // After an interrupted `resize`, a master may learn of its removal only now, and exit.
      if (left < majority) majority = countMajority();
      if (left < majority && options.countStarted() >= majority) return finish(() => reject(new MastersEnded(left)));
      if (!isUsable()) {
        clearTimeout(lastApis);
        lastApis = undefined;
      } else if (unready().length === 0) succeed();
      else lastApis ??= setTimeout(succeed, lastApisMs);
    };
    const giveUp = (): void => {
      const waiting = runs.named((run) => run.state === "awaitingSnapshot");
      finish(() => reject(new NotReadyInTime(timeoutMs, { hasLeader: hasLeader(), unready: unready(), waiting })));
    };
    const timer = setTimeout(() => (isUsable() ? succeed() : giveUp()), timeoutMs);
    const stopListening = runs.onChange(check);
    check();
  });
}

/** A master that does not listen yet may still fail to start, so all must listen. */
function servesClients(runs: MasterRuns, majority: number, requiredMaster: string | undefined): boolean {
  const required = requiredMaster === undefined ? undefined : runs.get(requiredMaster);
  if (required !== undefined && required.state !== "serving") return false;
  return [...runs.values()].every(isListening) && runs.named((run) => run.state === "serving").length >= majority;
}
