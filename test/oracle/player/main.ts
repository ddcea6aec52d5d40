// Replays scenarios against a server, and checks or records its responses. Exits with 1 if a response differs, and 2 on a usage error.
import { readFileSync, writeFileSync } from "node:fs";
import { basename } from "node:path";
import { parseArgs } from "node:util";
import { playCorpus } from "./play-corpus.ts";
import { playScenario } from "./play-scenario.ts";
import type { Playback } from "./playback.ts";
import { Server } from "./server.ts";
import { judge, parseAllowed, type Verdict } from "./verdict.ts";
import type { Target } from "./workspace.ts";

const USAGE = `usage: node test/oracle/player/main.ts check|record TARGET [OPTIONS] FILE...
  TARGET   --kubeconfig FILE [--kubectl PROGRAM], or --etcd URL [--etcdctl PROGRAM]
  OPTIONS  of check: --allow FILE (steps that may differ), --only TEXT (judge only steps that contain it), --quiet, --json`;

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    kubeconfig: { type: "string" },
    kubectl: { type: "string", default: "kubectl" },
    etcd: { type: "string" },
    etcdctl: { type: "string", default: "etcdctl" },
    allow: { type: "string" },
    only: { type: "string", default: "" },
    quiet: { type: "boolean", default: false },
    json: { type: "boolean", default: false },
  },
});

function chooseTarget(): Target | undefined {
  if (options.etcd !== undefined) return { kind: "etcd", endpoint: options.etcd, client: options.etcdctl };
  return options.kubeconfig === undefined ? undefined : { kind: "kubernetes", kubeconfig: options.kubeconfig, client: options.kubectl };
}

type Play = (file: string) => Promise<Playback>;

async function record(files: readonly string[], play: Play): Promise<number> {
  for (const file of files) writeFileSync(file, (await play(file)).recording);
  return 0;
}

async function check(files: readonly string[], play: Play): Promise<number> {
  const allowedSteps = parseAllowed(options.allow === undefined ? "" : readFileSync(options.allow, "utf8"));
  const verdicts: (Omit<Verdict, "reports"> & { readonly file: string })[] = [];
  for (const path of files) {
    const file = basename(path);
    const comparisons = (await play(path)).comparisons.filter(({ id, title }) => `${id} ${title}`.includes(options.only));
    const { reports, ...counts } = judge(file, comparisons, allowedSteps);
    verdicts.push({ file, ...counts });
    if (!options.quiet) for (const report of reports) console.log(report);
    if (!options.json) console.log(`${counts.differ === 0 ? "ok  " : "FAIL"} ${file}: ${counts.same} same, ${counts.differ} differ`);
  }
  const sum = (key: "same" | "differ" | "allowed"): number => verdicts.reduce((total, verdict) => total + verdict[key], 0);
  const [same, differ, allowed] = [sum("same"), sum("differ"), sum("allowed")];
  if (options.json) console.log(JSON.stringify({ same, differ, allowed, files: verdicts }));
  else console.log(`${allowed > 0 ? `${allowed} differ as allowed\n` : ""}${same} passed, ${differ} failed`);
  return differ === 0 ? 0 : 1;
}

async function main(): Promise<number> {
  const [mode, ...files] = positionals;
  const target = chooseTarget();
  if ((mode !== "check" && mode !== "record") || target === undefined || files.length === 0) {
    console.error(USAGE);
    return 2;
  }
  const server = target.kind === "etcd" ? new Server(target.endpoint) : Server.fromKubeconfig(target.kubeconfig);
  const play: Play = (file) => (file.endsWith(".jsonl") ? playCorpus(file, server) : playScenario(file, server, target));
  try {
    return await (mode === "check" ? check : record)(files, play);
  } finally {
    server.close();
  }
}

process.exitCode = await main();
