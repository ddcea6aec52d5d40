import { setMaxListeners } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type AuditResult,
  type Coverage,
  createAttacks,
  type FaultRecord,
  Nemesis,
  toFlagName,
  WriteAudit,
} from "../../faults/chaos/index.ts";
import { type JournalEntry, JournalReader } from "../../faults/journal/index.ts";
import { seededRandom } from "../../lib/base/index.ts";
import type { RelayProcess } from "../relay/index.ts";
import type { Application, ApplicationSummary } from "./application.ts";
import { ClientStats, type ClientSummary } from "./client.ts";
import { followLeader, type LeaderChange } from "./leaders.ts";
import { ClusterMasters } from "./masters.ts";
import { announceWaits, formatRemaining } from "./progress.ts";
import { RelayedCalls, type RelaySummary } from "./relayed.ts";
import { Scenario } from "./scenario.ts";
import { MEAN_INTERVAL_MS, Schedule } from "./schedule.ts";
import { ApplicationFaults } from "./services.ts";
import { createStage, pollLeases, type StageOptions } from "./stage.ts";

// Implements `trimast run --chaos`, which kills, pauses and partitions a minority of the masters (control-plane processes) while the
// user's command runs. The masters record client activity in journal files. From these, the run checks that no
// acknowledged write is lost, and reports the errors and watch gaps that the command saw.

/**
 * The base duration of a fault. A pause or a partition lasts one to two times as long, which exceeds the default
 * election timeout.
 */
const BASE_FAULT_MS = 2_000;
const READ_EVERY_MS = 250;
const FAULTS_STOPPED = { kind: "no verdict", text: "the faults stopped before all were tried", output: "" } as const;

export interface ChaosOptions {
  readonly dataDir: string;
  /** The directory into which the masters write their journals. */
  readonly journalDir: string;
  readonly seed: number;
  /** The faults to play, by their names on the command line. With none, only the command injects faults. */
  readonly faultNames: readonly string[];
  /** This maps the name of a fault to the victims that the user has named for it. */
  readonly victims: ReadonlyMap<string, string>;
  /** The command's calls pass through this relay. */
  readonly relay: RelayProcess;
  readonly maxWaitMs: number | undefined;
  /** If true, the report includes each change of the leader. */
  readonly followsLeader: boolean;
  /** If set, this gets the name of each fault as it begins, and a message when the command has run long enough. */
  readonly announce: ((text: string) => void) | undefined;
  /** This gets each reason why a client's connections are refused, as soon as it is known. */
  readonly onRefusal: (reason: string) => void;
  /** This is set if the command runs with services, with replicas, with checks, or until each fault was tried. */
  readonly application: Application | undefined;
  /** Each process of the application has addresses of its own, so a fault can aim at it. */
  readonly hasOwnIdentities: boolean;
  /** This is called once the run can record the faults that the command injects. */
  readonly startCommand: () => Promise<void>;
  /** Resolves when the command under test has exited. */
  readonly commandExited: Promise<unknown>;
  /** Resolves if the user interrupts the final check. */
  readonly interrupted: Promise<unknown>;
}

/** All times are wall-clock times, as in the journals. */
export interface ChaosReport {
  readonly seed: number;
  readonly startMs: number;
  readonly endMs: number;
  readonly faults: readonly FaultRecord[];
  /** Lists the masters' failures that were not injected. */
  readonly masterProblems: readonly string[];
  /** If set, this explains why `client` and `audit` missed some events. */
  readonly journalProblem: string | undefined;
  readonly client: ClientSummary;
  readonly relay: RelaySummary;
  readonly masters: readonly string[];
  readonly leaders: readonly LeaderChange[];
  readonly audit: AuditResult & { readonly rounds: number };
  /** This has an entry for each fault that was selected. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  readonly application: ApplicationSummary | undefined;
}

/** Everything that a run collects, and the means to wait for it. */
function createObservers(options: ChaosOptions, signal: AbortSignal) {
  const { dataDir, journalDir, relay, maxWaitMs, application } = options;
  const masters = new ClusterMasters(dataDir, (leaving) => relay.sync(leaving));
  const audit = new WriteAudit(masters.names, (name, range) => masters.history(name, range));
  const reader = new JournalReader(journalDir);
  const faults: FaultRecord[] = [];
  const clientStats = new ClientStats(faults, masters.matchingEvents.bind(masters), masters.findWriter.bind(masters));
  const relayed = new RelayedCalls(faults, clientStats.observer, maxWaitMs);
  clientStats.onCall = (client) => relayed.addJournalClient(client);
  const refusals = new Set<string>();
  relay.onBatch = (batch) => {
    for (const reason of batch.refusals) if (!refusals.has(reason) && refusals.add(reason)) options.onRefusal(reason);
    relayed.addBatch(batch);
  };
  if (application) application.onRestart = (instance) => clientStats.addRestart(instance);
  if (application) application.onExit = (instance) => clientStats.observer.addExit(instance, Date.now());
  const services = new ApplicationFaults(options.hasOwnIdentities ? (application?.processes ?? []) : [], relay);
  clientStats.cuts = services.cuts;

  /** Returns whether the journals have been read up to that time. */
  const readJournals = (beforeMs: number): boolean => {
    for (const entry of reader.read(beforeMs)) addEntry(entry, clientStats, audit);
    return reader.readUntilMs >= beforeMs;
  };
  const wait = (ms: number): Promise<void> => sleep(ms, undefined, { signal }).catch(() => {});
  const stage: StageOptions = {
    masters,
    services,
    observer: clientStats.observer,
    signal,
    wait,
    readUntilMs: () => reader.readUntilMs,
    waits: new Set(),
  };
  return { masters, audit, reader, faults, clientStats, relayed, stage, readJournals };
}

/** As in Jepsen, the nemesis injects the faults, one at a time. */
function createNemesis(options: ChaosOptions, { masters, audit, faults, clientStats, relayed, stage }: ReturnType<typeof createObservers>) {
  const { seed, faultNames, victims, announce } = options;
  const onFault = (name: string): void => announce?.(`${toFlagName(name)} (${formatRemaining(nemesis.remaining)})`);
  const lastServedMs = (): number => Math.max(relayed.lastAnsweredMs, clientStats.counts.lastEventMs);
  const schedule = new Schedule({ ...options, stage, clientStats, faults, onFault, lastServedMs });
  const attacks = createAttacks(faultNames, createStage(stage), victims);
  const scenario = createScenario(options, { masters, faults, stage }, schedule);
  const nemesis: Nemesis = new Nemesis({
    masters,
    faults,
    ...schedule.nemesisOptions,
    attacks,
    random: seededRandom(seed),
    baseFaultMs: BASE_FAULT_MS,
    meanIntervalMs: MEAN_INTERVAL_MS,
    nowMs: Date.now,
    wait: stage.wait,
    beforeFault: async () => {
      await schedule.waitForStart();
      // Restore all masters first: the user's command may have killed one, and the cluster would lose its quorum if another failed.
      await settleScenario(scenario, masters);
      await audit.check();
      // Watches can be paired only once the journals have been read beyond the last fault.
      const hasReadLastFault = stage.readUntilMs() >= (faults.at(-1)?.healedMs ?? 0);
      if (!stage.signal.aborted && hasReadLastFault) await clientStats.evaluateWatches(stage.readUntilMs());
    },
  });
  const describeWait = (): string | undefined =>
    [...stage.waits].at(-1)?.() ?? options.application?.awaitedHook ?? describeDefaultWait(faults.at(-1));
  const countRemaining = (): number | undefined => (attacks.length === 0 ? undefined : nemesis.remaining);
  const notices = new AbortController();
  if (announce) void announceWaits({ faults, countRemaining, describeWait }, announce, AbortSignal.any([stage.signal, notices.signal]));
  /** The run no longer waits for anything then, although its last fault may never have healed. */
  const announceFailure = (text: string): void => {
    notices.abort();
    announce?.(text);
  };
  return { nemesis, attacks, scenario, schedule, announceFailure };
}

async function settleScenario(scenario: Scenario, masters: ClusterMasters): Promise<void> {
  await scenario.endAll();
  await masters.heal();
  await scenario.concluded;
}

function createScenario(
  { faultNames, application, announce }: ChaosOptions,
  { masters, faults, stage }: Pick<ReturnType<typeof createObservers>, "masters" | "faults" | "stage">,
  schedule: Schedule,
): Scenario {
  const isAlone = faultNames.length === 0;
  const scenario = new Scenario({
    stage: createStage(stage),
    masters,
    faults,
    application,
    isAlone,
    // A command without checks decides by itself when its faults begin.
    waitForStart: async () => (application?.hasHooks || application?.hasLoad ? schedule.waitForStart() : undefined),
    onFault: (name) => {
      announce?.(toFlagName(name));
      application?.beginFault(toFlagName(name));
    },
  });
  // The services still run, so a fault that the command has left in force can be repaired and judged. The final check reports a failed repair.
  if (application && isAlone) application.afterLoad = () => settleScenario(scenario, masters).catch(() => {});
  return scenario;
}

async function followJournals(read: (beforeMs: number) => boolean, { signal, wait }: StageOptions): Promise<void> {
  // The newest entries are left for the next read, because another master may still write an entry that precedes them.
  for (await wait(READ_EVERY_MS); !signal.aborted;) await wait(read(Date.now() - READ_EVERY_MS) ? READ_EVERY_MS : 0);
}

function describeDefaultWait(fault: FaultRecord | undefined): string | undefined {
  if (fault === undefined || Number.isFinite(fault.healedMs)) return undefined;
  if (Number.isFinite(fault.endMs)) return "the masters to recover";
  return fault.ownEffect === undefined ? "its planned end" : "the command to end it";
}

/** Resolves when the command has exited. `nemesisRun` may still be healing its last fault then. */
async function playFaults(options: ChaosOptions, observers: ReturnType<typeof createObservers>, stopping: AbortController) {
  const { application } = options;
  const { stage, readJournals } = observers;
  const { nemesis, attacks, scenario, schedule, announceFailure } = createNemesis(options, observers);
  const masterProblems: string[] = [];
  const leaders: LeaderChange[] = [];
  const commands = await scenario.listen(options.dataDir);
  let nemesisRun: Promise<unknown> = Promise.resolve();
  try {
    void followJournals(readJournals, stage);
    await options.startCommand();
    const startMs = Date.now();
    if (attacks.length > 0)
      nemesisRun = nemesis.run().catch((error: Error) => {
        const problem = `fault injection stopped early: ${error.message}`;
        masterProblems.push(problem);
        announceFailure(problem);
      });
    if (application?.endsWhenCovered) void nemesisRun.then(() => application.end(FAULTS_STOPPED));
    if (application?.hasLoad || (application && attacks.length === 0)) void schedule.waitForStart();
    void pollLeases(stage);
    if (options.followsLeader) void followLeader(stage, leaders);
    await options.commandExited;
    return { nemesis, attacks, scenario, nemesisRun, masterProblems, leaders, startMs, endMs: Date.now() };
  } finally {
    nemesis.stop();
    stopping.abort();
    await scenario.endAll();
    await commands.close();
  }
}

/** Injects faults until the command has exited, then heals the masters and checks the last writes. */
export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const { seed, interrupted, application, relay } = options;
  const stopping = new AbortController();
  // Each client under attack has a wait of its own.
  setMaxListeners(0, stopping.signal);
  const observers = createObservers(options, stopping.signal);
  const { masters, audit, reader, faults, clientStats, relayed, readJournals } = observers;
  readJournals(Date.now());
  const { nemesis, attacks, scenario, nemesisRun, masterProblems, leaders, startMs, endMs } = await playFaults(
    options,
    observers,
    stopping,
  );

  while (!readJournals(Number.POSITIVE_INFINITY));
  await relay.sync();
  if (relay.hasFailed) relayed.addProblem("the relay's process ended, which also cut the command's connections");
  relayed.finish(endMs);

  const runFinalCheck = async (): Promise<void> => {
    await Promise.all([nemesisRun, scenario.concluded]);
    if (masterProblems.length === 0) await masters.heal().catch((error: Error) => masterProblems.push(error.message));
    await audit.check();
    await clientStats.evaluateRemainingWatches(endMs);
  };
  const wasInterrupted = await Promise.race([runFinalCheck().then(() => false), interrupted.then(() => true)]);
  const skippedChecks = wasInterrupted ? ["the last check was interrupted"] : [];
  masters.stopHealing();
  clientStats.finish(endMs);
  addLateEvents(observers);
  if (masters.exitedUnexpectedly.size > 0)
    masterProblems.push(`${[...masters.exitedUnexpectedly].join(",")} exited, although --chaos did not cause that`);

  const auditResult = { ...audit.result, rounds: audit.rounds, uncheckedReasons: [...audit.result.uncheckedReasons, ...skippedChecks] };
  const { summary } = relayed;
  const client = { ...clientStats.summary, refusals: [...new Set([...clientStats.summary.refusals, ...summary.refusals])] };
  const results = { masterProblems, journalProblem: reader.problem, client, relay: summary, audit: auditResult };
  const coverage = Object.fromEntries(attacks.map(({ name }) => [toFlagName(name), nemesis.coverageOf(name)]));
  const progress = { coverage, application: await application?.summarize() };
  return { seed, startMs, endMs, faults, masters: masters.names, leaders, ...results, ...progress };
}

function addLateEvents({ faults, masters, clientStats, relayed }: ReturnType<typeof createObservers>): void {
  const { lateEventsByFault } = clientStats.summary.watches;
  for (const event of new Set([...lateEventsByFault.values()].flat())) {
    const spanned = faults.filter((_, index) => lateEventsByFault.get(index)?.includes(event));
    relayed.addLateEvent(spanned, event, event.journal === undefined ? "" : masters.findWriter(event.journal));
  }
}

function addEntry(entry: JournalEntry, clientStats: ClientStats, audit: WriteAudit): void {
  clientStats.add(entry);
  // The audit needs each change together with its resource and the API through which it was made (`side`): Kubernetes' or etcd's.
  if (entry.kind === "write") audit.add(entry.changed.map((change) => ({ ...change, side: entry.side, resource: entry.resource })));
}
