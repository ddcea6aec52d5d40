import "../kit/home.ts";

import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { parseArgs } from "node:util";
import { parse, stringify } from "yaml";
import { compareLooks } from "./compare.ts";
import { etcdctlCommand } from "./etcdctl/compare.ts";
import type { Look } from "./facts.ts";
import { historiesCommand, judgeCommand } from "./histories.ts";
import { startKubernetes } from "./kubernetes.ts";
import { nodeFailuresCommand } from "./node-failures.ts";
import { startTrimast } from "./plane.ts";
import { type Plays, playAll } from "./play.ts";
import { FACTS, parseScenarios, type Scenario } from "./scenario.ts";
import { recordStaleWritesCommand } from "./stale-facts.ts";
import { recordTenantPathsCommand } from "./tenant-facts.ts";

const USAGE = `usage: npm run beside -- FILE... [--peers DIR] [--record] [--only TEXT]...
Plays scenarios against Trimast and against Kubernetes' own programs in DIR (or $PEERS), and prints where they differ. Without programs,
against what was recorded beside FILE; --record renews that. For random histories, see: npm run beside -- judge`;
/** Kubernetes has as much time as it takes, and two cores are slow with more. */
const TOGETHER_MAX = 10;
/** What differs is played again, with less beside it: then it is no accident of a busy machine. */
const AGAIN_TOGETHER_MAX = 5;

async function main(): Promise<number> {
  const { values, positionals } = parseArgs({
    allowPositionals: true,
    options: { peers: { type: "string" }, record: { type: "boolean" }, only: { type: "string", multiple: true } },
  });
  const files = positionals.filter((file) => !file.endsWith(FACTS));
  const peers = values.peers ?? process.env["PEERS"];
  if (files.length === 0 || (values.record && peers === undefined)) {
    console.error(USAGE);
    return 2;
  }
  const read = files.map((file) => parseScenarios(readFileSync(file, "utf8"), basename(file, ".yaml")));
  const chosen = read.map((all) => all.filter(({ name }) => values.only?.some((text) => name.includes(text)) ?? true));
  const scenarios = chosen.flat();
  const ours = await playAll(startTrimast, scenarios, scenarios.length);
  const original = peers === undefined ? undefined : await playOriginal(peers, scenarios, ours);
  let differ = 0;
  for (const [i, file] of files.entries()) {
    const facts = factsOf(file, read[i] ?? [], original);
    if (values.record) writeFileSync(besides(file), stringify(facts, { lineWidth: 140, aliasDuplicateObjects: false }));
    for (const scenario of chosen[i] ?? []) differ += report(scenario, facts[scenario.name], ours) ? 0 : 1;
  }
  console.log(`${scenarios.length - differ} same, ${differ} differ`);
  return differ === 0 ? 0 : 1;
}

async function playOriginal(peers: string, scenarios: readonly Scenario[], ours: Plays): Promise<Plays> {
  const first = await playAll(() => startKubernetes(peers), scenarios, TOGETHER_MAX);
  const differing = scenarios.filter((s) => compareLooks(first.get(s), ours.get(s) ?? [], s.allowed).length > 0);
  if (differing.length === 0) return first;
  return new Map([...first, ...(await playAll(() => startKubernetes(peers), differing, AGAIN_TOGETHER_MAX))]);
}

type Facts = Readonly<Record<string, readonly Look[]>>;
const besides = (file: string): string => file.replace(/\.yaml$/, FACTS);
/** What Kubernetes answered just now, else what it answered once. */
function factsOf(file: string, scenarios: readonly Scenario[], original: Plays | undefined): Facts {
  const recorded: Facts = existsSync(besides(file)) ? parse(readFileSync(besides(file), "utf8")) : {};
  return Object.fromEntries(
    scenarios.flatMap((scenario) => {
      const looks = original?.get(scenario) ?? recorded[scenario.name];
      return looks === undefined ? [] : [[scenario.name, looks]];
    }),
  );
}
/** True: both did the same. */
function report(scenario: Scenario, original: readonly Look[] | undefined, ours: Plays): boolean {
  const lines = compareLooks(original, ours.get(scenario) ?? [], scenario.allowed);
  console.log(`${lines.length === 0 ? "same  " : "DIFFER"} ${scenario.file}: ${scenario.name}`);
  for (const line of lines) console.log(`  ${line}`);
  return lines.length === 0;
}

const COMMANDS = new Map(
  Object.entries({
    etcdctl: etcdctlCommand,
    histories: historiesCommand,
    judge: judgeCommand,
    "node-failures": nodeFailuresCommand,
    "stale-writes": recordStaleWritesCommand,
    "tenant-paths": recordTenantPathsCommand,
  }),
);
const [command = "", ...args] = process.argv.slice(2);
process.exitCode = await (COMMANDS.get(command) ?? main)(args);
