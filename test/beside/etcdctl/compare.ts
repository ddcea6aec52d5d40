import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { parseArgs } from "node:util";
import { generateLines, type Line } from "./generate.ts";
import { type Ended, linkEtcdctl, runAsProcess, runInThisProcess, TRIMAST } from "./programs.ts";
import { Store } from "./store.ts";

const USAGE = `usage: npm run beside -- etcdctl --peers DIR [--lines 5000] [--seed 1] [--on-etcd] [--record]
Gives the same command lines to etcdctl on etcd, both from DIR, and to Trimast's etcdctl on Trimast's store. With --on-etcd, Trimast's
etcdctl gets an etcd too. --record renews the responses that the test replays.`;

const RECORDING = resolve("test/beside/etcdctl/recorded.jsonl");
export const RECORDED = { seed: 1, lines: 500 } as const;
/** A process costs a hundred times as much as a call, so only a sample of the lines gets one. */
const PROCESS_EVERY = 25;
const DIFFERENCES_SHOWN_MAX = 25;

/** The exit code, the standard output, and a digest of the store after the command. */
export type Outcome = readonly [code: number | null, stdout: string, state: string];
type Runner = (line: Line, index: number) => Promise<Ended>;

async function play(
  storeCommand: readonly string[],
  lines: readonly Line[],
  runnerFor: (store: Store) => Runner,
): Promise<readonly Outcome[]> {
  const store = new Store();
  try {
    await store.start(storeCommand);
    const run = runnerFor(store);
    const outcomes: Outcome[] = [];
    for (const [index, line] of lines.entries()) {
      const ended = await run(await store.prepare(line), index);
      const { stdout, state } = await store.conclude(line, ended.stdout);
      outcomes.push([ended.code, stdout, state]);
    }
    return outcomes;
  } finally {
    await store.stop();
  }
}

export const playTrimast = (lines: readonly Line[], storeCommand: readonly string[] = [process.execPath, TRIMAST, "etcd"]) =>
  play(storeCommand, lines, (store) => {
    const link = linkEtcdctl(store.folder);
    return (line, index) => (line.needsProcess || index % PROCESS_EVERY === 0 ? runAsProcess(link, line) : runInThisProcess(line));
  });

export const readRecording = (): readonly Outcome[] =>
  readFileSync(RECORDING, "utf8")
    .trimEnd()
    .split("\n")
    .map((text) => JSON.parse(text));

/** Once the stores differ, later lines are compared only when the stores are equal again. */
export function describeDifferences(lines: readonly Line[], expected: readonly Outcome[], actual: readonly Outcome[]): readonly string[] {
  return lines.flatMap((line, i) => {
    const [wanted, got] = [JSON.stringify(expected[i]), JSON.stringify(actual[i])];
    const hadSameStore = expected[i - 1]?.[2] === actual[i - 1]?.[2];
    return wanted === got || !hadSameStore ? [] : [`line ${i}: ${JSON.stringify(line)}\n  etcdctl: ${wanted}\n  trimast: ${got}`];
  });
}

export async function etcdctlCommand(args: readonly string[]): Promise<number> {
  const [text, flag] = [{ type: "string" }, { type: "boolean" }] as const;
  const { values } = parseArgs({ args: [...args], options: { peers: text, lines: text, seed: text, record: flag, "on-etcd": flag } });
  const peers = values.peers ?? process.env["PEERS"];
  if (peers === undefined) {
    console.error(USAGE);
    return 2;
  }
  const { seed, lines: count } = values.record ? RECORDED : { seed: Number(values.seed ?? 1), lines: Number(values.lines ?? 5_000) };
  const lines = generateLines(seed, count);
  const etcd = [join(peers, "etcd")];
  const [expected, actual] = await Promise.all([
    play(etcd, lines, () => (line) => runAsProcess([join(peers, "etcdctl")], line)),
    playTrimast(lines, values["on-etcd"] ? etcd : undefined),
  ]);
  if (values.record) writeFileSync(RECORDING, expected.map((outcome) => `${JSON.stringify(outcome)}\n`).join(""));
  const differences = describeDifferences(lines, expected, actual);
  for (const difference of differences.slice(0, DIFFERENCES_SHOWN_MAX)) console.log(difference);
  const same = lines.filter((_, i) => JSON.stringify(expected[i]) === JSON.stringify(actual[i])).length;
  const succeeded = expected.filter(([code]) => code === 0).length;
  console.log(`${same} of ${lines.length} lines are the same; etcdctl exited with 0 on ${succeeded}`);
  return same === lines.length ? 0 : 1;
}
