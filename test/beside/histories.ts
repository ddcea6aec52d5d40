import { parseArgs } from "node:util";
import { judge } from "../guarantees/checker/judge.ts";
import { historiesOf, midwayHistoriesOf, type Recording, racesOf, storyOf } from "../guarantees/play/play.ts";
import { playOnProcesses } from "../guarantees/play/real.ts";
import { compareHistories, differencesOf, faultsOf, loadRecording, partOf, saveRecording, timelineOf } from "../guarantees/recordings.ts";
import { RUN_SEED, seedsFrom } from "../kit/seeds.ts";
import { simulateHistories } from "../sim/loops/guarantees.ts";
import { startKubernetes } from "./kubernetes.ts";

const USAGE = `usage: npm run beside -- histories [--peers DIR] [--seed S] [--seeds N] [--races N] [--only STORY]... [--save FILE]
       npm run beside -- judge FILE [NAMESPACE]... [--save FILE] [--seed S]
"histories" plays the random histories of N seeds on Kubernetes' programs in DIR (or $PEERS), judges them, and compares their final states
with Trimast's. "judge" judges a saved recording again. With namespaces, it prints, judges and saves only their changes.
With --seed, it also compares the recording with Trimast under the faults of that seed.`;
const TEXT = { type: "string" } as const;

export async function historiesCommand(args: string[]): Promise<number> {
  const { values } = parseArgs({
    args,
    options: { peers: TEXT, seed: TEXT, seeds: TEXT, races: TEXT, save: TEXT, only: { ...TEXT, multiple: true } },
  });
  const peers = values.peers ?? process.env["PEERS"];
  const first = Number(values.seed ?? RUN_SEED);
  const seeds = seedsFrom(first, Number(values.seeds ?? 1))
    .flatMap((seed) => [...historiesOf(seed), ...midwayHistoriesOf(seed)])
    .concat(racesOf(Number(values.races ?? 0)))
    .filter((seed) => values.only?.includes(storyOf(seed)) ?? true);
  if (peers === undefined || seeds.length === 0) return usage();
  const plane = await startKubernetes(peers, { hasLateWatches: true });
  const theirs = { ...(await playOnProcesses(plane.client, seeds).finally(plane.stop)), isOfKubernetes: true };
  if (values.save !== undefined) saveRecording(values.save, theirs);
  return compareWithTrimast(theirs, first, seeds);
}

async function compareWithTrimast(theirs: Recording, seed: number, seeds: readonly number[]): Promise<number> {
  const ours = await simulateHistories(seed, seeds);
  for (const { text, isAnnounced } of compareHistories(theirs, ours)) if (isAnnounced) console.log(`with a warning event, ${text}`);
  return report(theirs, [...faultsOf(ours).map((line) => `on Trimast: ${line}`), ...differencesOf(theirs, ours)]);
}

export async function judgeCommand(args: string[]): Promise<number> {
  const { values, positionals } = parseArgs({ args, allowPositionals: true, options: { save: TEXT, seed: TEXT } });
  const [file, ...scopes] = positionals;
  if (file === undefined) return usage();
  const recording = scopes.length === 0 ? loadRecording(file) : partOf(loadRecording(file), scopes);
  for (const scope of scopes) console.log(timelineOf(recording, scope).join("\n"));
  if (values.save !== undefined) saveRecording(values.save, recording);
  const seeds = Object.keys(recording.finals).map(Number);
  if (values.seed !== undefined && seeds.length > 0) return compareWithTrimast(recording, Number(values.seed), seeds);
  return report(recording, recording.changes.length === 0 ? ["there is no change to judge"] : []);
}

function report(recording: Recording, more: readonly string[]): number {
  const { counts, excepted } = judge(recording);
  const wrong = [...faultsOf(recording), ...more];
  for (const [rule, count] of counts) console.log(`${String(count).padStart(8)}  ${rule}`);
  for (const { exception, text } of excepted) console.log(`${exception}  ${text}`);
  for (const line of wrong) console.log(`WRONG  ${line}`);
  console.log(`${Object.keys(recording.finals).length} histories settled, ${wrong.length} findings`);
  return wrong.length === 0 ? 0 : 1;
}
function usage(): number {
  console.error(USAGE);
  return 2;
}
