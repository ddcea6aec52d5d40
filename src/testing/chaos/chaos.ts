import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { type AuditResult, createAttacks, type FaultRecord, Nemesis, type NemesisOptions, WriteAudit } from "../../faults/chaos/index.js";
import { JournalReader } from "../../faults/journal/index.js";
import { seededRandom } from "../../lib/base/index.js";
import { ClientStats, type ClientSummary } from "./client.js";
import { ClusterMasters } from "./masters.js";
import { createStage, pollLeases, type StageOptions } from "./stage.js";

// Implements `trimast run --chaos`, which kills, pauses and partitions a minority of the masters (control-plane processes) while the
// user's command runs. The masters record client activity in journal files. From these, the run checks that no
// acknowledged write is lost, and reports the errors and watch gaps that the command saw.

/**
 * The base duration of a fault. A pause or a partition lasts one to two times as long, which exceeds the default
 * election timeout.
 */
const BASE_FAULT_MS = 2_000;
/** The mean time between two faults. */
const MEAN_INTERVAL_MS = 1_500;
const READ_EVERY_MS = 250;
/** When the command has run long enough, it gets this time to stop before the faults go on. */
const STOP_CHANCE_MS = 10_000;
/** Faults begin after this time even without a request, because a command may be waiting for one of them. */
const FIRST_REQUEST_WAIT_MS = 20_000;

export interface ChaosOptions {
  readonly dataDir: string;
  /** The directory into which the masters write their journals. */
  readonly journalDir: string;
  readonly seed: number;
  /** The faults to play, by their names on the command line. */
  readonly faultNames: readonly string[];
  /** If set, this gets the name of each fault as it begins, and a message when the command has run long enough. */
  readonly announce: ((text: string) => void) | undefined;
  /** Resolves when the command under test has exited. */
  readonly commandExited: Promise<unknown>;
  /** Resolves if the user interrupts the final check. */
  readonly interrupted: Promise<unknown>;
}

/** All times are wall-clock times, as in the journals. */
export interface ChaosReport {
  readonly seed: number;
  readonly faultNames: readonly string[];
  readonly startMs: number;
  readonly endMs: number;
  readonly faults: readonly FaultRecord[];
  /** Lists the masters' failures that were not injected. */
  readonly masterProblems: readonly string[];
  /** If set, this explains why `client` and `audit` missed some events. */
  readonly journalProblem: string | undefined;
  readonly client: ClientSummary;
  readonly audit: AuditResult;
}

/** Injects faults into the masters until the command has exited, then heals them and checks the last writes. */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const { dataDir, journalDir, seed, faultNames, commandExited, interrupted } = options;
  const startMs = Date.now();
  const masters = new ClusterMasters(dataDir);
  const audit = new WriteAudit(masters.names, (name, range) => masters.history(name, range));
  const reader = new JournalReader(journalDir);
  const stopping = new AbortController();
  // Each client under attack has a wait of its own.
  setMaxListeners(0, stopping.signal);
  let readUntilMs = startMs;
  const wait = (ms: number): Promise<void> => sleep(ms, undefined, { signal: stopping.signal }).catch(() => {});
  const faults: FaultRecord[] = [];
  const clientStats = new ClientStats(faults, masters.matchingEvents.bind(masters), masters.findWriter.bind(masters));
  const stageOptions = { masters, observer: clientStats.observer, signal: stopping.signal, wait, readUntilMs: () => readUntilMs };
  let clientStarted: Promise<void> | undefined;

  // As in Jepsen, the nemesis injects the faults, one at a time.
  const nemesis = new Nemesis({
    masters,
    faults,
    ...(options.announce && announceProgress(options.announce, clientStats, stageOptions)),
    attacks: createAttacks(faultNames, createStage(stageOptions)),
    random: seededRandom(seed),
    baseFaultMs: BASE_FAULT_MS,
    meanIntervalMs: MEAN_INTERVAL_MS,
    nowMs: Date.now,
    wait,
    beforeFault: async () => {
      clientStarted ??= waitForClient(clientStats, stageOptions);
      await clientStarted;
      // Restore all masters first: the user's command may have killed one, and the cluster would lose its quorum if another failed.
      await masters.heal();
      await audit.check();
      if (!stopping.signal.aborted) await clientStats.evaluateWatches(readUntilMs);
    },
  });

  const readJournals = (beforeMs: number): void => {
    readUntilMs = beforeMs;
    for (const entry of reader.read(beforeMs)) {
      clientStats.add(entry);
      // The audit needs each change together with its resource and the API through which it was made (`side`): Kubernetes' or etcd's.
      if (entry.kind === "write") audit.add(entry.changed.map((change) => ({ ...change, side: entry.side, resource: entry.resource })));
    }
  };
  readJournals(startMs);
  // The newest entries are left for the next read, because another master may still write an entry that precedes them.
  const readTimer = setInterval(() => readJournals(Date.now() - READ_EVERY_MS), READ_EVERY_MS);

  const masterProblems: string[] = [];
  const nemesisRun = nemesis.run().catch((error: Error) => masterProblems.push(`fault injection stopped early: ${error.message}`));
  void pollLeases(stageOptions);
  await commandExited;

  const endMs = Date.now();
  clearInterval(readTimer);
  nemesis.stop();
  stopping.abort();
  readJournals(Number.POSITIVE_INFINITY);

  const runFinalCheck = async (): Promise<void> => {
    await nemesisRun;
    if (masterProblems.length === 0) await masters.heal().catch((error: Error) => masterProblems.push(error.message));
    await audit.check();
    await clientStats.evaluateRemainingWatches(endMs);
  };
  const wasInterrupted = await Promise.race([runFinalCheck().then(() => false), interrupted.then(() => true)]);
  const skippedChecks = wasInterrupted ? ["the last check was interrupted"] : [];
  masters.stopHealing();
  clientStats.finish(endMs);
  if (masters.exitedUnexpectedly.size > 0)
    masterProblems.push(`${[...masters.exitedUnexpectedly].join(",")} exited, although --chaos did not cause that`);

  const auditResult = { ...audit.result, uncheckedReasons: [...audit.result.uncheckedReasons, ...skippedChecks] };
  const results = { masterProblems, journalProblem: reader.problem, client: clientStats.summary, audit: auditResult };
  return { seed, faultNames, startMs, endMs, faults, ...results };
}

/** A fault that comes before the command has connected tests nothing, and is not repeated until all others have been played. */
async function waitForClient(clientStats: ClientStats, options: StageOptions): Promise<void> {
  const hasConnected = (): boolean => clientStats.summary.requests > 0;
  if (hasConnected()) return;
  await createStage(options).waitUntil(hasConnected, FIRST_REQUEST_WAIT_MS);
  // Most clients read first, and open their watches afterwards.
  await options.wait(MEAN_INTERVAL_MS);
}

/** A user may stop the command at the last message, so it is held back until each ended watch has had its time to return. */
function announceProgress(
  announce: (text: string) => void,
  clientStats: ClientStats,
  { signal, wait, readUntilMs }: StageOptions,
): Pick<NemesisOptions, "onFault" | "onCovered"> {
  const onCovered = async (): Promise<void> => {
    while (!signal.aborted) {
      await clientStats.evaluateWatches(readUntilMs());
      if (!clientStats.isAwaitingResumption(readUntilMs())) {
        announce("each fault has met every client that it applies to");
        return wait(STOP_CHANCE_MS);
      }
      await wait(MEAN_INTERVAL_MS);
    }
  };
  return { onFault: announce, onCovered };
}
