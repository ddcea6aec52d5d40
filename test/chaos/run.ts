import { type Change, type FaultRecord, type Gap, Nemesis, readChanges } from "../../src/faults/chaos/index.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import type { TestMaster } from "../kit/masters.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { checkHistory, checkMembersAgree, type Finding } from "./checker.ts";
import { Leaseholder, Worker } from "./clients.ts";
import { CommittedLog } from "./committed-log.ts";
import { Field, wait } from "./field.ts";
import { attacksOn } from "./harsh-attacks.ts";
import { emptyHistory, type History, LEASED_KEY_PREFIX } from "./history.ts";
import { checkRegister, registerOf } from "./registers.ts";
import { prefixEnd, rangeOf, text } from "./requests.ts";
import { Watcher } from "./watchers.ts";

export interface ChaosOptions {
  readonly masters: number;
  readonly seed: number;
  readonly durationMs: number;
  /** So many faults and acknowledged writes there are on the slowest machine, however long it takes. */
  readonly faultsMin?: number;
  readonly writesMin?: number;
  readonly workers: number;
  /** How long a harm lasts, and how long the calm between two. */
  readonly harmMs: number;
  readonly calmMs: number;
  readonly progress: (line: string) => void;
}

export interface ChaosReport {
  readonly options: ChaosOptions;
  readonly faults: readonly FaultRecord[];
  readonly operations: number;
  readonly acknowledged: number;
  readonly unknown: number;
  readonly refused: number;
  readonly reads: number;
  readonly events: number;
  readonly watchReconnections: number;
  readonly gaps: readonly Gap[];
  readonly registers: { readonly checked: number; readonly undecided: number; readonly impossible: readonly string[] };
  readonly findings: readonly Finding[];
  readonly crashes: readonly string[];
  readonly skipped: readonly string[];
  readonly revision: number;
  readonly keptIn: string | undefined;
}

/** Room for the log's segments and the reserve below which a master raises the alarm. */
const SMALL_DISK_MIB = 384;
const SMALL_DISK_MIB_A_MINUTE = 32;
/** Longest that expired leases, slow watchers and late members may take once everything is well again. */
const SETTLE_MS_MAX = 120_000;

export async function runChaos(options: ChaosOptions): Promise<ChaosReport> {
  const smallDiskMiB = SMALL_DISK_MIB + Math.ceil((options.durationMs / 60_000) * SMALL_DISK_MIB_A_MINUTE);
  const field = await Field.start(options.masters, { smallDiskMiB });
  let failed = true;
  try {
    await field.cluster.ready();
    const report = await attackAndCheck(field, options);
    failed = !isGood(report);
    return failed ? { ...report, keptIn: field.cluster.directory } : report;
  } catch (error) {
    const alarms = await field.alarms();
    throw new Stuck(field, options, { error, alarms });
  } finally {
    await field.stop({ keep: failed });
  }
}

/** The masters did not come back, or could not be asked: as bad as a loss. */
export class Stuck extends Error {
  override readonly name = "Stuck";
  constructor(field: Field, options: ChaosOptions, { error, alarms }: { readonly error: unknown; readonly alarms: string }) {
    const what = error instanceof Error ? error.message.split("\n")[0] : String(error);
    const told = [`${what} (${options.masters} masters, seed ${options.seed})`, ...field.crashes.map(violation), alarms, field.lastWords()];
    // No fault here harms a file, so members that differ have applied the log differently.
    const differing = field.masters.filter((m) => field.cluster.log(m).includes("why=dataDiffers"));
    told.push(...differing.map(({ name }) => violation(`${name}'s data differs from the majority's`)));
    super([...told, `data and logs are kept in ${field.cluster.directory}`].join("\n"), { cause: error });
  }
}

/** A master ends by itself when one of its assertions fails, so a crash counts as a broken invariant. */
export const isSafe = (r: ChaosReport): boolean =>
  r.findings.every(({ rule }) => rule === "late") && r.crashes.length === 0 && r.registers.impossible.length === 0;
export const isGood = (r: ChaosReport): boolean => isSafe(r) && r.findings.length === 0;

async function attackAndCheck(field: Field, options: ChaosOptions): Promise<ChaosReport> {
  const history = emptyHistory();
  const acks: number[] = [];
  const nowMs = (): number => performance.now();
  const { clients, watchers } = load(field, options, { history, nowMs, acknowledged: () => acks.push(nowMs()) });
  const running = clients.map((c) => c.run());
  const nemesis = new Nemesis({
    ...options,
    baseFaultMs: options.harmMs,
    meanIntervalMs: options.calmMs,
    masters: field.forNemesis(() => acks.length),
    attacks: attacksOn(field),
    random: seededRandom(options.seed),
    nowMs,
    wait,
  });
  const attacking = nemesis.run();
  const ended = attacking.then(
    () => undefined,
    (error: unknown) => ({ error }),
  );
  await passed(options, nemesis, acks, ended);
  nemesis.stop();
  const stuck = await ended;
  await wait(500);
  for (const c of clients) c.stop();
  await Promise.all(running);
  // The history is judged after a missed time limit too: a lost write may be its cause, and must not get a second try.
  const settled = await settle(field, watchers)
    .catch((error: unknown) => Promise.reject(stuck?.error ?? error))
    .finally(() => {
      for (const w of watchers) w.stop();
    });
  history.watches.push(...watchers.map((w) => w.record));
  const report = judge({ field, options, history, acks, faults: nemesis.faults, watchers, settled });
  if (stuck !== undefined && isSafe(report)) throw stuck.error;
  return report;
}

function load(
  field: Field,
  options: ChaosOptions,
  shared: { readonly history: History; readonly nowMs: () => number; readonly acknowledged: () => void },
) {
  const common = { ...shared, endpoints: field.endpoints, seed: options.seed, thinkMs: 8 };
  const clients = [
    ...Array.from({ length: options.workers }, (_, id) => new Worker(id, common)),
    ...Array.from({ length: 2 }, (_, i) => new Leaseholder(options.workers + i, common)),
  ];
  const prefixes = ["", "r/", "", LEASED_KEY_PREFIX, "r/"];
  const watchers = prefixes.map((prefix, id) => new Watcher({ id, endpoints: field.endpoints, prefix, from: 1 }));
  return { clients, watchers };
}

async function passed(options: ChaosOptions, nemesis: Nemesis, acks: readonly number[], ended: Promise<unknown>): Promise<void> {
  let hasEnded = false;
  void ended.then(() => {
    hasEnded = true;
  });
  const end = performance.now() + options.durationMs;
  const { faultsMin = 0, writesMin = 0 } = options;
  for (let told = 0; !hasEnded && (performance.now() < end || nemesis.faults.length < faultsMin || acks.length < writesMin);) {
    await wait(200);
    for (; told < nemesis.faults.length; told++) options.progress(`${nemesis.faults[told]?.name}`);
  }
}

interface Settled {
  readonly logs: ReadonlyMap<string, readonly Change[]>;
  readonly findings: readonly Finding[];
  readonly revision: number;
}

/** Everybody up, leases over, watchers through, and every master's own telling of the history. */
async function settle(field: Field, watchers: readonly Watcher[]): Promise<Settled> {
  await field.healAll();
  await field.clearAlarms();
  const findings: Finding[] = [];
  const api = new RemoteEtcd({ endpoints: field.endpoints });
  const context = () => ({ deadlineMonotonicMs: performance.now() + 5_000 });
  const late = (what: string) => (): void => void findings.push({ rule: "late", text: `${what} within ${SETTLE_MS_MAX} ms` });
  const leased = rangeOf(LEASED_KEY_PREFIX, { rangeEnd: prefixEnd(LEASED_KEY_PREFIX), countOnly: true });
  await until("leases end", async () => (await api.range(context(), leased)).count === 0, SETTLE_MS_MAX).catch(late("leases did not end"));
  const { revision } = (await api.range(context(), rangeOf("r/"))).header;
  await until("watchers hear all", () => watchers.every((w) => w.record.upTo >= revision), SETTLE_MS_MAX).catch(
    late("a watcher did not hear everything"),
  );
  api.close();
  const logs = new Map<string, readonly Change[]>();
  for (const m of field.masters) logs.set(m.name, await toldBy(m, revision));
  findings.push(...checkMembersAgree(logs), ...(await hashesAgree(field.masters, revision)));
  return { logs, findings, revision };
}

/** The history from revision 1 on, as this master tells it. */
async function toldBy(m: TestMaster, upTo: number): Promise<readonly Change[]> {
  const api = new RemoteEtcd({ endpoints: [m.endpoint] });
  const range = { from: 1, to: upTo, keyText: text, valueText: text, signal: AbortSignal.timeout(SETTLE_MS_MAX) };
  const page = await readChanges((sink) => api.watch({}, sink), range).finally(() => api.close());
  if (page.kind === "compacted") throw new Error(`${m.name} has compacted its history`);
  return page.changes;
}

async function hashesAgree(masters: readonly TestMaster[], revision: number): Promise<readonly Finding[]> {
  const hashes = await Promise.all(
    masters.map(async (m) => {
      const api = new RemoteEtcd({ endpoints: [m.endpoint] });
      const { hash } = await api.hashKv({ deadlineMonotonicMs: performance.now() + SETTLE_MS_MAX }, revision);
      api.close();
      return hash;
    }),
  );
  if (new Set(hashes).size === 1) return [];
  return [{ rule: "members", text: `hashes at revision ${revision} differ: ${masters.map((m, i) => `${m.name}=${hashes[i]}`).join(" ")}` }];
}

function judge(seen: {
  readonly field: Field;
  readonly options: ChaosOptions;
  readonly history: History;
  readonly acks: readonly number[];
  readonly faults: readonly FaultRecord[];
  readonly watchers: readonly Watcher[];
  readonly settled: Settled;
}): ChaosReport {
  const { history, settled, field, options } = seen;
  const log = new CommittedLog(settled.logs.get(field.masters[0]?.name ?? "") ?? []);
  const writes = history.operations.flatMap((op) => (op.kind === "write" ? [op] : []));
  const outcomes = (kind: string): number => writes.filter((w) => w.outcome.kind === kind).length;
  return {
    options,
    faults: seen.faults,
    operations: history.operations.length,
    acknowledged: outcomes("done"),
    unknown: outcomes("unknown"),
    refused: outcomes("refused"),
    reads: history.operations.length - writes.length,
    events: history.watches.reduce((sum, w) => sum + w.receivedEvents.length, 0),
    watchReconnections: seen.watchers.reduce((sum, w) => sum + w.reconnections, 0),
    gaps: gapsOf(seen.acks),
    registers: registersOf(history, log),
    findings: [...settled.findings, ...checkHistory(history, log)],
    crashes: field.crashes,
    skipped: field.smallDisk ? [] : ["disk faults: a small file system needs Linux and root"],
    revision: settled.revision,
    keptIn: undefined,
  };
}

const gapsOf = (acks: readonly number[]): Gap[] => acks.slice(1).map((endMs, i) => ({ startMs: acks[i] as number, endMs }));

function registersOf(history: History, log: CommittedLog): ChaosReport["registers"] {
  const verdicts = [...log.keys()]
    .filter((key) => !key.startsWith(LEASED_KEY_PREFIX))
    .map((key) => ({ key, verdict: checkRegister(registerOf(key, history.operations)) }));
  return {
    checked: verdicts.length,
    undecided: verdicts.filter((v) => v.verdict === "undecided").length,
    impossible: verdicts.filter((v) => v.verdict === "impossible").map((v) => v.key),
  };
}
