import "../kit/home.ts";
import "../kit/verifying.ts";

import { parseArgs } from "node:util";
import { type Language, runNewProject } from "../bindings/projects/run.ts";
import { runTools } from "../journey/tools/run.ts";
import { RUN_SEED } from "../kit/seeds.ts";
import { runApplications } from "../libraries/applications/run.ts";
import { runBugs, timeSystem } from "../libraries/bugs/run.ts";
import { runScheduler } from "../libraries/bugs/scheduler.ts";
import { runExperience } from "../libraries/experience/run.ts";
import { runLibraries } from "../libraries/run.ts";
import { runPlanted } from "../planted/run.ts";
import { isGoodUpgrade, runUpgrade, upgradeText } from "../promises/upgrade/run.ts";
import { EXERCISED } from "../sim/writes/exercised.ts";
import { runAccidents } from "./accidents/run.ts";
import { API_FAULTS } from "./attack.ts";
import { PROGRAMS, tryOwnPrograms } from "./clients/run.ts";
import { runCommandsChaos } from "./commands/run.ts";
import { MIXES, runContenders } from "./contenders.ts";
import { soakDefinitions } from "./definitions.ts";
import { disksReportText, isGoodDisks, runDisksChaos, SCENARIOS } from "./disks/run.ts";
import { runInSmallHeap, runQuotaRounds } from "./embedded/run.ts";
import { playExamples } from "./image/examples.ts";
import { runImage } from "./image/run.ts";
import { runLargeRanges } from "./large-ranges.ts";
import { runLinks } from "./links/run.ts";
import { runOutages } from "./loops/outages.ts";
import { isGoodLoops, loopsReportText } from "./loops/report.ts";
import { runLoopsChaos } from "./loops/run.ts";
import { isGoodNodes, nodesReportText, runNodesChaos } from "./nodes/run.ts";
import { startMachines } from "./pairs/machines.ts";
import { runPairs } from "./pairs/run.ts";
import { startUpCluster } from "./pairs/up.ts";
import { runParity } from "./parity/run.ts";
import { runPlannedChanges } from "./planned.ts";
import { findTools, runProcedures } from "./procedures/run.ts";
import { reportText } from "./report.ts";
import { runKilledResizes } from "./resizes.ts";
import { runKilledRestores } from "./restores-in-place.ts";
import { isGood, runChaos } from "./run.ts";
import { canIsolate, isIsolated, runIsolated } from "./sick/isolated.ts";
import { startOurs } from "./sick/ours.ts";
import { brokenPromises, runSickChaos, sickTableText } from "./sick/run.ts";
import { SICKNESSES } from "./sick/subject.ts";
import { startTheirs } from "./sick/theirs.ts";
import { runStacks } from "./stacks/run.ts";
import { isGoodLostNode, lostNodeReportText, runLostNodeChaos } from "./traffic/lost-node.ts";
import { isGoodTraffic, runTrafficChaos, trafficReportText } from "./traffic/run.ts";
import { isGoodVolumes, runVolumesChaos } from "./volumes/run.ts";
import { isGoodWatches, runWatchesChaos, watchesReportText } from "./watches/run.ts";
import { runWebhooksChaos } from "./webhooks/run.ts";
import { runWritesChaos, writesReportText } from "./writes/run.ts";
import { runYear, yearText } from "./year/run.ts";

/**
 * `npm run chaos -- [NAME] --minutes M [--masters 3|5] [--seed S] [--workers W]`: real masters under load and under attack.
 * test/long-runs.md lists the names. `disks` also takes `--faults N` and `--only SCENARIO,...`;
 * `clients` takes `--only operator,loops`; `sick` takes `--only SICKNESS,...`, and with `--peers FOLDER` runs on the etcd and kube-apiserver there;
 * `accidents`, `procedures` and `links` take both too. test/planted/README.md has the options of `planted`, and test/libraries/README.md those of `libraries` and `bugs`.
 */
const TEXT = { type: "string" } as const;
const FLAG = { type: "boolean", default: false } as const;
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    minutes: TEXT,
    masters: TEXT,
    seed: TEXT,
    seeds: TEXT,
    setup: TEXT,
    workers: TEXT,
    faults: TEXT,
    folder: TEXT,
    only: TEXT,
    peers: TEXT,
    program: TEXT,
    repeats: TEXT,
    "own-family": FLAG,
    quick: FLAG,
  },
});
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => process.exit(130));
const common = {
  seed: Number(values.seed ?? RUN_SEED),
  durationMs: Number(values.minutes ?? 1) * 60_000,
  harmMs: 1_500,
  progress: (line: string) => process.stderr.write(`  ${line}\n`),
};
async function loops(): Promise<void> {
  const report = await runLoopsChaos({ ...common, live: 24, calmMs: 3_000, settleMs: 180_000, isAwayToo: true, hasHistories: true });
  process.stdout.write(`${loopsReportText(report)}\n`);
  process.exitCode = isGoodLoops(report) ? 0 : 1;
}
async function definitions(): Promise<void> {
  const report = await soakDefinitions({ durationMs: common.durationMs, workers: Number(values.workers ?? 4), seed: common.seed });
  process.stdout.write(`${JSON.stringify(report, undefined, 2)}\n`);
  process.exitCode = report.wrong.length === 0 ? 0 : 1;
}
async function watches(): Promise<void> {
  const report = await runWatchesChaos({ ...common, writers: Number(values.workers ?? 2), calmMs: 2_000 });
  process.stdout.write(`${watchesReportText(report)}\n`);
  process.exitCode = isGoodWatches(report) ? 0 : 1;
}
async function ranges(): Promise<void> {
  process.stdout.write(`${JSON.stringify(await runLargeRanges(common))}\n`);
}
async function contenders(): Promise<void> {
  const mixes = MIXES.filter((mix) => values.only?.split(",").includes(mix) ?? true);
  if (mixes.length === 0) throw new Error(`--only takes ${MIXES.join(" and ")}`);
  for (const mix of mixes) {
    const report = await runContenders({ ...common, rounds: Number(values.repeats ?? 200), program: values.program, mix });
    process.stdout.write(`${JSON.stringify({ mix, ...report })}\n`);
    if (report.wrong.length > 0) process.exitCode = 1;
  }
}
async function embedded(): Promise<void> {
  const rounds = Number(values.repeats ?? 200);
  process.stdout.write(`${rounds} rounds on disk: ${JSON.stringify(await runQuotaRounds({ seed: common.seed, rounds }))}\n`);
  process.stdout.write(`five million writes in memory: ${JSON.stringify(await runInSmallHeap("counter", 5_000_000))}\n`);
}
async function planned(): Promise<void> {
  const repeats = values.repeats === undefined ? undefined : Number(values.repeats);
  const options = { ...common, only: values.only?.split(","), masters: Number(values.masters ?? 3), repeats, peers: values.peers };
  process.exitCode = (await runPlannedChanges(options, (line) => process.stdout.write(`${line}\n`))) ? 0 : 1;
}
async function resizes(): Promise<void> {
  const repeats = Number(values.repeats ?? 100);
  const interrupted = await runKilledResizes({ ...common, repeats });
  process.stdout.write(`${repeats} resizes ended without force, and a kill made ${interrupted} of them fail at first\n`);
}
async function restores(): Promise<void> {
  const repeats = Number(values.repeats ?? 50);
  const counts = await runKilledRestores({ ...common, repeats });
  process.stdout.write(`${repeats} killed restores in place lost nothing: ${JSON.stringify(counts)}\n`);
}
async function webhooks(): Promise<void> {
  const load = { writers: Number(values.workers ?? 6), roundsMax: Number.POSITIVE_INFINITY };
  const report = await runWebhooksChaos({ ...common, ...load, calmMs: 1_500, faults: API_FAULTS });
  process.stdout.write(`${JSON.stringify(report, undefined, 2)}\n`);
  process.exitCode = report.wrong.length === 0 ? 0 : 1;
}
async function writes(): Promise<void> {
  const report = await runWritesChaos({ ...common, wanted: EXERCISED });
  process.stdout.write(`${writesReportText(report)}\n`);
  process.exitCode = report.wrong.length === 0 ? 0 : 1;
}
async function nodes(): Promise<void> {
  const report = await runNodesChaos({ ...common, faultsMin: 6, calmMs: 1_500, settleMs: 120_000 });
  process.stdout.write(`${nodesReportText(report)}\n`);
  process.exitCode = isGoodNodes(report) ? 0 : 1;
}
async function traffic(): Promise<void> {
  const perSecond = Number(values.workers ?? 1_000);
  const report = await runTrafficChaos({ ...common, calmMs: 1_500, perSecond });
  process.stdout.write(`${trafficReportText(report)}\n`);
  process.exitCode = isGoodTraffic(report) ? 0 : 1;
}
async function lostNode(): Promise<void> {
  const report = await runLostNodeChaos({ perSecond: Number(values.workers ?? 500), progress: common.progress });
  process.stdout.write(`${lostNodeReportText(report)}\n`);
  process.exitCode = isGoodLostNode(report) ? 0 : 1;
}
async function volumes(): Promise<void> {
  const size = { nodes: 10, volumesEach: 50, live: 130 };
  const report = await runVolumesChaos({ ...common, ...size, faultsMin: 4, calmMs: 4_000, settleMs: 180_000 });
  process.stdout.write(`${JSON.stringify(report, undefined, 2)}\n`);
  process.exitCode = isGoodVolumes(report) ? 0 : 1;
}
async function store(): Promise<void> {
  const report = await runChaos({ ...common, masters: Number(values.masters ?? 3), workers: Number(values.workers ?? 8), calmMs: 1_000 });
  process.stdout.write(`${reportText(report)}\n`);
  process.exitCode = isGood(report) ? 0 : 1;
}
async function upgrade(): Promise<void> {
  const report = await runUpgrade({ everyMs: 5, durationMs: common.durationMs });
  process.stdout.write(`${upgradeText(report)}\n`);
  process.exitCode = isGoodUpgrade(report) ? 0 : 1;
}
async function disks(): Promise<void> {
  const only = values.only?.split(",").map((name) => {
    const scenario = SCENARIOS.find((known) => known === name);
    if (scenario === undefined) throw new Error(`no scenario ${name}; there are: ${SCENARIOS.join(", ")}`);
    return scenario;
  });
  const report = await runDisksChaos({
    ...common,
    faults: Number(values.faults ?? Number.POSITIVE_INFINITY),
    ...(values.faults !== undefined && values.minutes === undefined && { durationMs: Number.POSITIVE_INFINITY }),
    ...(values.masters !== undefined && { masters: Number(values.masters) }),
    ...(only !== undefined && { only }),
  });
  process.stdout.write(`${disksReportText(report)}\n`);
  process.exitCode = isGoodDisks(report) ? 0 : 1;
}
async function accidents(): Promise<void> {
  const peer = values.peers && `${values.peers}/etcd`;
  const { table, wrong } = await runAccidents({ only: values.only?.split(","), peer, progress: common.progress });
  process.stdout.write(`${[table, ...wrong].join("\n")}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function procedures(): Promise<void> {
  const hasPassed = await runProcedures(values.only?.split(","), findTools(values.peers), (line) => process.stdout.write(`${line}\n`));
  process.exitCode = hasPassed ? 0 : 1;
}
async function sick(): Promise<void> {
  const sicknesses = values.only?.split(",").map((name) => {
    const sickness = SICKNESSES.find((known) => known === name);
    if (sickness === undefined) throw new Error(`no sickness ${name}; there are: ${SICKNESSES.join(", ")}`);
    return sickness;
  });
  const { peers } = values;
  if (peers === undefined && !isIsolated && canIsolate()) process.exit(await runIsolated());
  const nodes = isIsolated ? "containers" : "hollow";
  const subject = await (peers === undefined
    ? startOurs(nodes)
    : startTheirs({ etcd: `${peers}/etcd`, apiserver: `${peers}/kube-apiserver` }));
  const rows = await runSickChaos(subject, { sickMs: { min: 4_000, max: 20_000 }, sicknesses, progress: common.progress });
  const broken = peers === undefined ? brokenPromises(rows) : [];
  process.stdout.write(
    `${subject.name}: the longest gap, in seconds\n${sickTableText(rows)}\n${broken.map((line) => `over 3 s: ${line}\n`).join("")}`,
  );
  // Clients that still wait for a lost answer keep their sockets.
  process.exit(broken.length === 0 ? 0 : 1);
}
async function links(): Promise<void> {
  if (!isIsolated) process.exit(await runIsolated());
  const wrong = await runLinks(positionals[1], { only: values.only?.split(","), peers: values.peers, progress: common.progress });
  process.stdout.write(`${wrong.join("\n") || "nothing is wrong"}\n`);
  process.exit(wrong.length === 0 ? 0 : 1);
}
async function clients(): Promise<void> {
  const flags = ["--jobs", values.workers ?? "3", ...(values.minutes === undefined ? [] : ["--time-limit", `${values.minutes}m`])];
  process.exitCode = tryOwnPrograms(values.only?.split(",") ?? Object.keys(PROGRAMS), flags) ? 0 : 1;
}
async function planted(): Promise<void> {
  const wrong = await runPlanted({
    ...common,
    names: positionals.slice(1),
    isOwnFamilyOnly: values["own-family"],
    isQuick: values.quick,
    repeats: Number(values.repeats ?? 10),
    jobs: values.workers ?? "auto",
  });
  process.stdout.write(`${wrong.join("\n") || "each bug is found, and no twin is blamed"}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
function abortOnExit(): AbortSignal {
  const stopping = new AbortController();
  process.once("exit", () => stopping.abort());
  return stopping.signal;
}
async function libraries(): Promise<void> {
  const { text, wrong } = await runLibraries({
    ...common,
    folder: values.folder,
    signal: abortOnExit(),
    names: positionals.slice(1),
    only: values.only?.split(","),
    faults: Number(values.faults ?? 50),
  });
  process.stdout.write(`${text}\n${wrong.join("\n") || "the report agrees with each client's own list"}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function experience(): Promise<void> {
  const bypassesRelay = positionals[1] === "direct";
  const { text, wrong } = await runExperience({ seed: common.seed, faults: values.only ?? "all", bypassesRelay });
  const verdict = bypassesRelay ? "the clients bypassed the relay" : "the report agrees with each client's own log";
  process.stdout.write(`${text}\n${wrong.join("\n") || verdict}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function bugs(): Promise<void> {
  const [, ...names] = positionals;
  const options = {
    ...common,
    names,
    faults: values.only ?? (names[0] === "timing" ? "all,pause@holder" : "all"),
    seeds: Number(values.seeds ?? 1),
    setups: (values.setup ?? "plain").split(","),
    folder: values.folder,
    signal: abortOnExit(),
  };
  const jobCounts = (values.workers ?? "1,4").split(",").map(Number);
  const { text, wrong } = await (names[0] === "timing"
    ? timeSystem(options, jobCounts)
    : (names[0] === "scheduler" ? runScheduler : runBugs)(options));
  process.stdout.write(`${text}\n${wrong.join("\n") || "each verdict is the expected one"}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function applications(): Promise<void> {
  const wrong = await runApplications({ ...common, names: positionals.slice(1), faults: values.only ?? "all" });
  process.stdout.write(`${wrong.join("\n") || "each known harm is reported, and each failure is confirmed"}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function year(): Promise<void> {
  const report = await runYear({ progress: common.progress, only: values.only?.split(",") });
  process.stdout.write(`${yearText(report)}\n`);
  process.exitCode = report.wrong.length === 0 ? 0 : 1;
}
async function pairs(): Promise<void> {
  const kinds = Object.entries({ up: startUpCluster, init: startMachines }).filter(([kind]) => (positionals[1] ?? kind) === kind);
  if (kinds.length === 0) throw new Error(`no kind of cluster ${positionals[1]}; there are: up, init`);
  for (const [kind, start] of kinds) {
    const { pairs: count, wrong } = await runPairs(await start(), { only: values.only?.split(","), progress: common.progress });
    process.stdout.write(`${kind}: ${wrong ?? `every protection held in ${count} pairs`}\n`);
    if (wrong !== undefined) process.exitCode = 1;
  }
}
async function parity(): Promise<void> {
  for (let round = 1; round <= Number(values.repeats ?? 1); round++) {
    const wrong = await runParity(common.progress);
    process.stdout.write(`round ${round}: ${wrong.join("\n") || "each cell agrees"}\n`);
    if (wrong.length > 0) process.exitCode = 1;
  }
}
async function tools(): Promise<void> {
  const failed = await runTools({ managers: positionals.slice(1), only: values.only?.split(","), progress: common.progress });
  process.stdout.write(`${failed.length === 0 ? "each tool works" : `failed: ${failed.join("; ")}`}\n`);
  process.exitCode = failed.length === 0 ? 0 : 1;
}
async function commands(): Promise<void> {
  const failures = await runCommandsChaos({
    ...common,
    count: Number(values.faults ?? 100),
    variant: positionals[1],
    program: values.program,
  });
  process.stdout.write(failures === 0 ? "nothing is wrong\n" : `${failures} rounds have failed\n`);
  process.exitCode = failures === 0 ? 0 : 1;
}
async function stacks(): Promise<void> {
  const wrong = await runStacks({ only: values.only?.split(","), program: values.program, progress: common.progress });
  process.stdout.write(`${wrong.join("\n") || "no guard closed a connection, and no put was lost or repeated"}\n`);
  process.exitCode = wrong.length === 0 ? 0 : 1;
}
async function image(): Promise<void> {
  const options = { ...common, only: values.only?.split(","), folder: values.folder, repeats: Number(values.repeats ?? 20) };
  process.exitCode = (await runImage({ ...options, print: (line) => process.stdout.write(`${line}\n`) })) ? 0 : 1;
}
async function examples(): Promise<void> {
  process.stdout.write(`${(await playExamples(Number(values.repeats ?? 1))).join("\n")}\n`);
}
async function bindings(language: Language): Promise<void> {
  await runNewProject(language, (line) => process.stdout.write(`${language}: ${line}\n`));
}
/** Joins runs that ask one question. `--only` picks among them, and the first that fails ends the run. */
const inSequence = (parts: Readonly<Record<string, () => Promise<void>>>) => async (): Promise<void> => {
  const names = values.only?.split(",") ?? Object.keys(parts);
  const unknown = names.find((name) => !Object.hasOwn(parts, name));
  if (unknown !== undefined) throw new Error(`no part ${unknown}; there are: ${Object.keys(parts).join(", ")}`);
  for (const name of names) {
    common.progress(name);
    await parts[name]?.();
    if (process.exitCode) return;
  }
};
const CAMPAIGNS: Readonly<Record<string, () => Promise<void>>> = {
  store,
  loops: inSequence({ workloads: loops, volumes, outages: () => runOutages(common.progress) }),
  api: inSequence({ definitions, watches, webhooks }),
  contenders,
  embedded,
  planned,
  resizes,
  restores,
  ranges,
  writes,
  nodes,
  traffic: inSequence({ changes: traffic, "lost-node": lostNode }),
  upgrade,
  disks,
  accidents,
  procedures,
  sick,
  links,
  clients,
  planted,
  libraries,
  bugs,
  experience,
  applications,
  year,
  pairs,
  parity,
  tools,
  commands,
  stacks,
  image,
  examples: inSequence({ failover: examples, python: () => bindings("python"), go: () => bindings("go") }),
};
try {
  const [name = "store"] = positionals;
  const campaign = CAMPAIGNS[name];
  if (campaign === undefined) throw new Error(`no campaign ${name}; there are: ${Object.keys(CAMPAIGNS).join(", ")}`);
  process.stderr.write(`seed ${common.seed}\n`);
  await campaign();
} catch (error) {
  process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
  process.exit(1);
}
