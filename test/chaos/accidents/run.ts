import { resolve } from "node:path";
import { until } from "../../kit/until.ts";
import { violation } from "../../kit/violation.ts";
import { ACCIDENTS, type Accident, type Aftermath, type Outcome } from "./cases.ts";
import { type Machine, Site } from "./site.ts";

export const TRIMAST = [process.execPath, resolve(process.env["TRIMAST_CLI"] ?? "dist/trimast.js"), "etcd"];
const RETURN_MS_MAX = 60_000;
/** A cluster that is expected to stay unavailable is observed for this long, which covers several elections. */
const WATCH_MS = 8_000;
/** Like a service manager, the test gives up on a member after this many starts. */
const STARTS_MAX = 4;

export interface Result extends Pick<Aftermath, "cost"> {
  readonly outcome: Outcome;
  /** If the outcome was "no writes", this is the outcome once all machines run again. */
  readonly withAll?: Outcome;
  readonly lastLines: string;
}

async function comesBack(site: Site, machine: Machine, msMax: number): Promise<boolean> {
  let starts = 0;
  const probe = async () => {
    if (!machine.isRunning && starts++ === STARTS_MAX) return "gave up";
    machine.start();
    return site.tryWrite(machine);
  };
  return (await until("it serves", probe, msMax).catch(() => false)) === true;
}

async function judge(site: Site, machines: readonly Machine[], msMax: number): Promise<Outcome> {
  const before = [...site.acknowledged];
  const areBack = await Promise.all(machines.map((machine) => comesBack(site, machine, msMax)));
  const serving = machines.filter((_, at) => areBack[at]);
  const missing = (await Promise.all(serving.map((machine) => site.missingAt(machine)))).flat();
  if (missing.some((key) => !before.includes(key))) return "two clusters";
  if (missing.length > 0) return "a write is lost";
  if (serving.length === 0) return "no writes";
  return serving.length === machines.length ? "all serve" : "some need an operator";
}

/** `program` must take etcd's flags. After the accident, processes are restarted but nothing is repaired by hand. */
export async function playAccident(program: readonly string[], accident: Accident): Promise<Result> {
  const site = await Site.create(program);
  const lastLines = (): string => site.machines.map(({ name, log }) => `${name}: ...${log.slice(-1_500)}`).join("\n");
  try {
    const { off = [], ...rest } = await accident.play(site);
    const on = site.machines.filter((machine) => !off.includes(machine));
    const outcome = await judge(site, on, accident.expected === "no writes" ? WATCH_MS : RETURN_MS_MAX);
    const later = outcome === "no writes" && off.length > 0 && { withAll: await judge(site, site.machines, RETURN_MS_MAX) };
    return { outcome, ...rest, ...later, lastLines: lastLines() };
  } finally {
    await site.close();
  }
}

/** Lists how Trimast's result differs from the expected one. */
export function faultsOf({ expected, expectedWithAll = "all serve" }: Accident, result: Result): readonly string[] {
  const { outcome, withAll = expectedWithAll, cost } = result;
  const describe = (what: Outcome): string => (what === "a write is lost" || what === "two clusters" ? violation(what) : what);
  return [
    ...(outcome === expected ? [] : [`${describe(outcome)}, instead of: ${expected}`]),
    ...(withAll === expectedWithAll ? [] : [`with all machines on: ${describe(withAll)}`]),
    ...(cost !== undefined && cost.amount > cost.max ? [`${cost.amount} ${cost.unit}`] : []),
  ];
}

const cellOf = ({ outcome, withAll, cost }: Result): string =>
  [outcome, withAll && `with the third, ${withAll}`, cost && `${cost.amount} ${cost.unit}`].filter(Boolean).join("; ");

export interface AccidentsOptions {
  readonly only?: readonly string[] | undefined;
  /** The path of etcd. */
  readonly peer?: string | undefined;
  progress(line: string): void;
}

export async function runAccidents({ only = Object.keys(ACCIDENTS), peer, progress }: AccidentsOptions) {
  const rows = ["| Accident | Trimast | etcd |", "|---|---|---|"];
  const wrong: string[] = [];
  const ofEtcd = new Map<string, Outcome | undefined>();
  for (const name of only) {
    const accident = ACCIDENTS[name];
    if (accident === undefined) throw new Error(`no accident ${name}; there are: ${Object.keys(ACCIDENTS).join(", ")}`);
    const [ours, theirs] = await Promise.all([
      playAccident(TRIMAST, accident),
      peer === undefined ? undefined : playAccident([peer], accident),
    ]);
    ofEtcd.set(name, theirs?.outcome);
    wrong.push(...faultsOf(accident, ours).map((fault) => `${name}: ${fault}\n${ours.lastLines}`));
    rows.push(`| ${accident.says} | ${cellOf(ours)} | ${theirs === undefined ? "not run" : cellOf(theirs)} |`);
    progress(rows.at(-1) as string);
  }
  for (const [name, { expected, excusedBy = "" }] of Object.entries(ACCIDENTS)) {
    const isBehindEtcd = expected !== "all serve" && ofEtcd.get(name) === "all serve";
    if (isBehindEtcd && ofEtcd.get(excusedBy) !== "a write is lost")
      wrong.push(`${name}: etcd goes on, and no run showed that this loses a write`);
  }
  return { table: rows.join("\n"), wrong };
}
