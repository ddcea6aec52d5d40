import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";
import { WaitTimeout } from "../../kit/until.ts";
import { type Campaign, Cluster } from "./cluster.ts";
import { type Command, Restores } from "./restores.ts";
import { CLUSTER_SCENARIOS, founding } from "./scenarios.ts";
import { pick, Steps } from "./steps.ts";
import { BrokenPromise } from "./subject.ts";

/** How often each scenario is in one shuffled deck. */
const DECK = {
  killedStarts: 2,
  killedUnderLoad: 3,
  killedDefragmenting: 1,
  killedReceiving: 3,
  killedSending: 1,
  damaged: 14,
  damagedBeforeElection: 2,
  unreadable: 4,
  restore: 2,
  import: 2,
} as const;
export type ScenarioName = keyof typeof DECK;
export const SCENARIOS = Object.keys(DECK) as readonly ScenarioName[];

/** Clusters are replaced regularly, to cover first starts and logs that still begin at the first entry. */
const FAULTS_PER_CLUSTER = 60;
const FIVE_MEMBERS_EVERY = 5;
const FINDINGS_MAX = 12;

export interface DisksOptions {
  readonly seed: number;
  /** The run ends at whichever of these two comes first. */
  readonly faults: number;
  readonly durationMs: number;
  /** By default, most clusters have three members and some have five. */
  readonly masters?: number;
  /** Runs exactly these scenarios in order, instead of shuffled decks. */
  readonly script?: readonly ScenarioName[];
  /** Limits the shuffled decks to these scenarios. */
  readonly only?: readonly ScenarioName[];
  readonly progress: (line: string) => void;
}

export interface DisksReport {
  readonly seed: number;
  readonly seconds: number;
  readonly clusters: number;
  readonly acknowledged: number;
  readonly faults: ReadonlyMap<string, number>;
  /** The number of kills at each step that was seen. */
  readonly steps: ReadonlyMap<string, number>;
  readonly findings: readonly string[];
  readonly skipped: readonly string[];
}

const sum = (counts: ReadonlyMap<string, number>): number => [...counts.values()].reduce((total, count) => total + count, 0);
const isCommand = (name: ScenarioName): name is Command => name === "restore" || name === "import";

function* decks(names: readonly ScenarioName[], random: Random): Generator<ScenarioName> {
  while (names.length > 0) {
    const deck = names.flatMap((name) => Array.from({ length: DECK[name] }, () => name));
    while (deck.length > 0) yield* deck.splice(random.below(deck.length), 1);
  }
}

/** Tests one cluster after another. A finding stops the current cluster and keeps its files, and the run continues with a new one. */
class Run {
  readonly #options: DisksOptions;
  readonly #campaign: Campaign;
  readonly #faults = new Map<string, number>();
  readonly #findings: string[] = [];
  readonly #skipped: readonly ScenarioName[];
  readonly #scenarios: Iterator<ScenarioName>;
  readonly #startMs = performance.now();
  /** The faults of the running scenario. */
  #recent: string[] = [];
  #hasScenarios = true;
  #clusters = 0;
  #acknowledged = 0;

  constructor(options: DisksOptions) {
    this.#options = options;
    const random = seededRandom(options.seed);
    this.#campaign = { random, steps: new Steps(), fault: (kind, detail) => this.#count(kind, detail) };
    const commands = Restores.commands();
    this.#skipped = SCENARIOS.filter((name) => isCommand(name) && !commands.includes(name));
    const names = (options.script ?? options.only ?? SCENARIOS).filter((name) => !this.#skipped.includes(name));
    this.#scenarios = options.script === undefined ? decks(names, random.fork("decks")) : names.values();
  }

  #count(kind: string, detail: string): void {
    this.#faults.set(kind, (this.#faults.get(kind) ?? 0) + 1);
    this.#recent.push(`${kind}: ${detail}`);
    this.#options.progress(`${sum(this.#faults)} ${kind}: ${detail}`);
  }

  get #isOver(): boolean {
    const { faults, durationMs } = this.#options;
    const isEnough = sum(this.#faults) >= faults || performance.now() - this.#startMs >= durationMs;
    return isEnough || !this.#hasScenarios || this.#findings.length >= FINDINGS_MAX;
  }

  async toEnd(): Promise<DisksReport> {
    while (!this.#isOver) await this.#runCluster();
    return {
      seed: this.#options.seed,
      seconds: Math.round((performance.now() - this.#startMs) / 1_000),
      clusters: this.#clusters,
      acknowledged: this.#acknowledged,
      faults: new Map([...this.#faults].sort(([a], [b]) => (a < b ? -1 : 1))),
      steps: this.#campaign.steps.hits,
      findings: this.#findings,
      skipped: this.#skipped.map((name) => `${name}: no etcd on the path`),
    };
  }

  async #runCluster(): Promise<void> {
    const folder = mkdtempSync(join(tmpdir(), "trimast-disks-"));
    this.#clusters++;
    const count = this.#options.masters ?? (this.#clusters % FIVE_MEMBERS_EVERY === 0 ? 5 : 3);
    const cluster = await Cluster.create(this.#campaign, folder, count);
    const restores = await Restores.create(this.#campaign, join(folder, "restores"));
    const findings = this.#findings.length;
    try {
      await this.#attack(cluster, restores);
    } catch (error) {
      const isFinding = error instanceof BrokenPromise || error instanceof WaitTimeout;
      const what = isFinding ? error.message : `the harness failed: ${(error as Error).stack}`;
      const finding = [what, ...this.#recent.map((fault) => `  after ${fault}`), `  data and logs are kept in ${folder}`].join("\n");
      this.#findings.push(finding);
      this.#options.progress(finding);
    }
    await Promise.all([cluster.stop(), restores.stop()]);
    this.#acknowledged += cluster.ledger.acknowledged;
    if (this.#findings.length === findings) rmSync(folder, { recursive: true, force: true });
  }

  async #attack(cluster: Cluster, restores: Restores): Promise<void> {
    const { random } = this.#campaign;
    const lastFault = sum(this.#faults) + FAULTS_PER_CLUSTER;
    this.#recent = [];
    await founding(cluster, pick(random, cluster.members));
    while (!this.#isOver && sum(this.#faults) < lastFault) {
      const next = this.#scenarios.next();
      this.#hasScenarios = next.done !== true;
      if (next.done === true) break;
      this.#recent = [];
      const [name, victim] = [next.value, pick(random, cluster.members)];
      if (isCommand(name)) await restores.interrupt(name);
      else {
        await CLUSTER_SCENARIOS[name](cluster, victim);
        await cluster.check(victim);
      }
    }
    for (const member of cluster.members) await cluster.check(member);
  }
}

/** Kills members at individual disk operations, and corrupts their files. The seed fixes the choices, but not the timing. */
export const runDisksChaos = (options: DisksOptions): Promise<DisksReport> => new Run(options).toEnd();

export const isGoodDisks = (report: DisksReport): boolean => report.findings.length === 0;

export function disksReportText(report: DisksReport): string {
  const { seed, seconds, clusters, acknowledged, faults, steps, findings, skipped } = report;
  const rows = (counts: ReadonlyMap<string, number>): string[] => [...counts].map(([name, count]) => `${`${count}`.padStart(6)}  ${name}`);
  return [
    `kills at ${[...steps.values()].filter((count) => count > 0).length} of the ${steps.size} steps that were seen:`,
    ...rows(steps),
    "faults by kind:",
    ...rows(faults),
    ...skipped.map((line) => `skipped ${line}`),
    ...findings,
    `seed ${seed}: ${sum(faults)} faults in ${seconds} s, ${clusters} clusters, ${acknowledged} acknowledged writes, ${findings.length} findings`,
  ].join("\n");
}
