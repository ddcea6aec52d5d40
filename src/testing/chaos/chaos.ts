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
import { JournalReader } from "../../faults/journal/index.ts";
import { COMMAND_INSTANCE } from "../../faults/table/index.ts";
import { seededRandom } from "../../lib/base/index.ts";
import type { RelayProcess } from "../relay/index.ts";
import type { Application, ApplicationSummary } from "./application.ts";
import { type ClientSummary, Judges } from "./judges.ts";
import { type RaftTimeline, readRaftTimeline } from "./leaders.ts";
import { ClusterMasters } from "./masters.ts";
import { createNodeFaults } from "./nodes.ts";
import { announceWaits, formatPlan, formatRemaining } from "./progress.ts";
import type { RelaySummary } from "./relayed.ts";
import { Scenario } from "./scenario.ts";
import { MEAN_INTERVAL_MS, Schedule } from "./schedule.ts";
import { ApplicationFaults } from "./services.ts";
import { createStage, probeQuorum, type StageOptions } from "./stage.ts";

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
  /** If true, the report includes the elections. */
  readonly followsLeader: boolean;
  /** If set, this gets the name of each fault as it begins, and a message when the command has run long enough. */
  readonly announce: ((text: string) => void) | undefined;
  /** This gets each reason why a client's connections are refused, as soon as it is known. */
  readonly onRefusal: (reason: string) => void;
  /** This is set if the command runs with services, with replicas, with checks, or until each fault was tried. */
  readonly application: Application | undefined;
  /** These are the services, the replicas, or the lone command. */
  readonly instances: readonly string[];
  /** This gets the number of faults and their duration, before the command starts. */
  readonly announcePlan: (text: string) => void;
  /** This is called once the run can record the faults that the command injects. */
  readonly startCommand: () => Promise<void>;
  /** Resolves when the command under test has exited. */
  readonly commandExited: Promise<{ readonly isCutShort: boolean }>;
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
  readonly raft: RaftTimeline;
  readonly audit: AuditResult & { readonly rounds: number };
  /** This has an entry for each fault that was selected. */
  readonly coverage: Readonly<Record<string, Coverage>>;
  readonly application: ApplicationSummary | undefined;
}

/** Everything that a run collects, and the means to wait for it. */
function createObservers(options: ChaosOptions, signal: AbortSignal) {
  const { dataDir, journalDir, relay, maxWaitMs, application, instances } = options;
  const masters = new ClusterMasters(dataDir, (leaving) => relay.sync(leaving));
  const audit = new WriteAudit(masters.names, (name, range) => masters.history(name, range));
  const reader = new JournalReader(journalDir);
  const faults: FaultRecord[] = [];
  const countEvents = masters.matchingEvents.bind(masters);
  const judges = new Judges({ instances, faults, maxWaitMs, countEvents, findMaster: masters.findWriter.bind(masters) });
  const refusals = new Set<string>();
  relay.onBatch = (batch) => {
    for (const reason of batch.refusals) if (!refusals.has(reason) && refusals.add(reason)) options.onRefusal(reason);
    judges.add({ kind: "batch", batch });
  };
  if (application) application.onRestart = (instance) => judges.add({ kind: "restart", instance, atMs: Date.now() });
  if (application) application.onExit = (instance, isForced) => judges.add({ kind: "exit", instance, isForced, atMs: Date.now() });
  if (application) application.onErrorExit = (instance, code) => judges.add({ kind: "error exit", instance, code, atMs: Date.now() });
  const victims = instances.includes(COMMAND_INSTANCE) ? [] : (application?.processes ?? []);
  const services = new ApplicationFaults(victims, relay, judges.add);

  /** Returns whether the journals have been read up to that time. */
  const readJournals = (beforeMs: number): boolean => {
    for (const entry of reader.read(beforeMs)) {
      judges.add({ kind: "entry", entry });
      // The audit needs each change together with its resource and the API through which it was made (`side`): Kubernetes' or etcd's.
      if (entry.kind === "write") audit.add(entry.changed.map((change) => ({ ...change, side: entry.side, resource: entry.resource })));
    }
    return reader.readUntilMs >= beforeMs;
  };
  const stage: StageOptions = {
    masters,
    services,
    nodes: createNodeFaults(dataDir),
    judges,
    ...waitUnless(signal),
    readUntilMs: () => reader.readUntilMs,
    waits: new Set(),
  };
  return { masters, audit, reader, faults, judges, stage, readJournals };
}

const waitUnless = (signal: AbortSignal): Pick<StageOptions, "signal" | "wait"> => ({
  signal,
  wait: (ms) => sleep(ms, undefined, { signal }).catch(() => {}),
});

/** As in Jepsen, the nemesis injects the faults, one at a time. */
function createNemesis(options: ChaosOptions, { masters, audit, faults, judges, stage }: ReturnType<typeof createObservers>) {
  const { seed, faultNames, victims, announce, application } = options;
  const countRemaining = (): number | undefined => (attacks.length === 0 || nemesis.remaining === 0 ? undefined : nemesis.remaining);
  const onFault = (name: string): void =>
    announce?.(`${toFlagName(name)}${countRemaining() ? ` (${formatRemaining(nemesis.remaining)})` : ""}`);
  // The end of the load ends the faults, while the services still run and are still observed.
  const loadEnd = new AbortController();
  const faultStage = { ...stage, ...waitUnless(AbortSignal.any([stage.signal, loadEnd.signal])) };
  setMaxListeners(0, faultStage.signal);
  const schedule = new Schedule({ ...options, stage, faults, onFault });
  const attacks = createAttacks(faultNames, createStage(faultStage), victims);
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
    wait: faultStage.wait,
    beforeFault: async () => {
      await schedule.waitForStart();
      // Restore all masters first: the user's command may have killed one, and the cluster would lose its quorum if another failed.
      await settleScenario(scenario, masters);
      await audit.check();
      // Watches can be paired only once the journals have been read beyond the last fault.
      const hasReadLastFault = stage.readUntilMs() >= (faults.at(-1)?.healedMs ?? 0);
      if (!stage.signal.aborted && hasReadLastFault) await judges.evaluateWatches(stage.readUntilMs());
    },
  });
  const describeWait = (): string | undefined =>
    [...stage.waits].at(-1)?.() ?? application?.awaitedHook ?? describeDefaultWait(faults.at(-1));
  const notices = new AbortController();
  if (announce) void announceWaits({ faults, countRemaining, describeWait }, announce, AbortSignal.any([stage.signal, notices.signal]));
  /** The run no longer waits for anything then, although its last fault may never have healed. */
  const announceFailure = (text: string): void => {
    notices.abort();
    announce?.(text);
  };
  const finishAfterLoad = async (nemesisRun: Promise<unknown>): Promise<void> => {
    nemesis.stop();
    loadEnd.abort();
    await nemesisRun;
    // The final check reports a failed repair.
    await settleScenario(scenario, masters).catch(() => {});
    await schedule.awaitReturns();
  };
  return { nemesis, attacks, scenario, schedule, announceFailure, finishAfterLoad };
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
  return new Scenario({
    stage: createStage(stage),
    masters,
    faults,
    application,
    isAlone: faultNames.length === 0,
    // A command without checks decides by itself when its faults begin.
    waitForStart: async () => (application?.hasHooks || application?.hasLoad ? schedule.waitForStart() : undefined),
    onFault: (name) => {
      announce?.(toFlagName(name));
      application?.beginFault(toFlagName(name));
    },
  });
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
  const { stage, judges, readJournals } = observers;
  const { nemesis, attacks, scenario, schedule, announceFailure, finishAfterLoad } = createNemesis(options, observers);
  const masterProblems: string[] = [];
  const commands = await scenario.listen(options.dataDir);
  let nemesisRun: Promise<unknown> = Promise.resolve();
  try {
    void followJournals(readJournals, stage);
    if (attacks.length > 0) options.announcePlan(formatPlan(nemesis.plan, application?.endsWhenCovered === true));
    if (application) application.afterLoad = () => finishAfterLoad(nemesisRun);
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
    void probeQuorum(stage);
    const { isCutShort } = await options.commandExited;
    const endMs = Date.now();
    if (application === undefined) judges.add({ kind: "exit", instance: COMMAND_INSTANCE, atMs: endMs });
    judges.add({ kind: "end", atMs: endMs, isCutShort });
    return { nemesis, attacks, scenario, nemesisRun, masterProblems, startMs, endMs };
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
  const { masters, audit, reader, faults, judges, readJournals } = observers;
  readJournals(Date.now());
  const { nemesis, attacks, scenario, nemesisRun, masterProblems, startMs, endMs } = await playFaults(options, observers, stopping);

  while (!readJournals(Number.POSITIVE_INFINITY));
  await relay.sync();
  if (relay.hasFailed) judges.addRelayProblem("the relay's process ended, which also cut the command's connections");

  const runFinalCheck = async (): Promise<void> => {
    await Promise.all([nemesisRun, scenario.concluded]);
    if (masterProblems.length === 0) await masters.heal().catch((error: Error) => masterProblems.push(error.message));
    await audit.check();
    await judges.finishWatches(endMs);
  };
  const wasInterrupted = await Promise.race([runFinalCheck().then(() => false), interrupted.then(() => true)]);
  const skippedChecks = wasInterrupted ? ["the last check was interrupted"] : [];
  masters.stopHealing();
  if (masters.exitedUnexpectedly.size > 0)
    masterProblems.push(`${[...masters.exitedUnexpectedly].join(",")} exited, although --chaos did not cause that`);

  const auditResult = { ...audit.result, rounds: audit.rounds, uncheckedReasons: [...audit.result.uncheckedReasons, ...skippedChecks] };
  const results = { masterProblems, journalProblem: reader.problem, ...judges.conclude(endMs), audit: auditResult };
  const coverage = Object.fromEntries(attacks.map(({ name }) => [toFlagName(name), nemesis.coverageOf(name)]));
  const raft = options.followsLeader ? await readRaftTimeline(options.dataDir, masters) : { leaders: [], story: [] };
  const progress = { coverage, application: await application?.summarize() };
  return { seed, startMs, endMs, faults, masters: masters.names, raft, ...results, ...progress };
}
