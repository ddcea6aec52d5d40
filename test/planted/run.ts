// Checks that `trimast try` finds the bug planted in each sample program, and passes its twin: the same program run with --fixed.
import { spawn } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { text } from "node:stream/consumers";
import { isPlantedName, PLANTED, type PlantedName, plantedCommand } from "./table.ts";

/** The plans of the other families are split into this many shards, and a twin runs one of them. */
const SHARDS = 4;

export interface PlantedOptions {
  /** An empty list selects all programs. */
  readonly names: readonly string[];
  readonly isOwnFamilyOnly: boolean;
  /** Shortens the waits of `try`. */
  readonly isQuick: boolean;
  /** How many times the failing plan is rerun to check that it reproduces. */
  readonly repeats: number;
  readonly jobs: string;
  /** Picks the shard. */
  readonly seed: number;
  readonly progress: (line: string) => void;
}

interface Result {
  readonly number: number;
  readonly fault: string;
  readonly verdict: string;
  readonly finding?: { readonly kind: string };
  readonly files?: { readonly plan: string };
}
interface Report {
  readonly verdict: "passed" | "failed" | "none";
  readonly why?: string;
  readonly results?: readonly Result[];
}
interface Claim {
  readonly holds: boolean;
  readonly text: string;
}

/** Leaves the report in `<out>.json`, and the files of failed plans in `<out>/`. */
async function runTry(cwd: string, out: string, args: readonly string[]): Promise<Report> {
  const child = spawn(process.execPath, [resolve("dist/trimast.js"), "try", "-o", "json", "--out", out, ...args], {
    cwd,
    stdio: ["ignore", "pipe", "pipe"],
  });
  const interrupt = (): boolean => child.kill("SIGINT");
  process.once("exit", interrupt);
  const [stdout, stderr] = await Promise.all([text(child.stdout), text(child.stderr)]);
  process.off("exit", interrupt);
  writeFileSync(join(cwd, `${out}.json`), stdout);
  return stdout === "" ? { verdict: "none", why: stderr.trim() } : (JSON.parse(stdout) as Report);
}

const resultText = ({ number, fault, verdict, finding }: Result): string =>
  `plan ${number} (${fault}) ${verdict}${finding ? `: ${finding.kind}` : ""}`;
function reportText({ why, results = [] }: Report): string {
  const others = results.filter(({ verdict }) => verdict !== "passed");
  return why ?? [`${results.length - others.length} passed`, ...others.map(resultText)].join("; ");
}

async function* prove(name: PlantedName, directory: string, options: PlantedOptions): AsyncGenerator<Claim> {
  const { family, setup, steps, flags } = PLANTED[name];
  const { isOwnFamilyOnly, isQuick, repeats, jobs, seed } = options;
  const common = [...flags, "--jobs", jobs, ...(isQuick ? ["--quiet", "500ms", "--patience", "4s"] : [])];
  for (const [flag, lines] of Object.entries({ setup, steps })) {
    if (lines.length === 0) continue;
    writeFileSync(join(directory, `${flag}.sh`), `${lines.join("\n")}\n`);
    common.push(`--${flag}`, `${flag}.sh`);
  }
  const own = ["--only", family];
  const search = await runTry(directory, "bug", [...common, "--fail-fast", ...(isOwnFamilyOnly ? own : []), ...plantedCommand(name)]);
  const plan = search.results?.find(({ verdict }) => verdict === "failed")?.files?.plan;
  yield { holds: plan !== undefined, text: `the bug: ${reportText(search)}` };

  if (plan !== undefined && repeats > 0) {
    let failures = 0;
    for (let repeat = 1; repeat <= repeats; repeat++)
      if ((await runTry(directory, `again-${repeat}`, ["--plan", plan, ...plantedCommand(name)])).verdict === "failed") failures++;
    yield { holds: failures === repeats, text: `its plan fails ${failures} of ${repeats} times` };
  }

  // The twin must pass the finding's plan too, which may be of another family: otherwise it was not the planted bug that failed.
  const parts = {
    ...(plan !== undefined && !isOwnFamilyOnly && { plan: ["--plan", plan] }),
    family: [...common, ...own],
    ...(!isOwnFamilyOnly && { shard: [...common, "--except", family, "--shard", `${(seed % SHARDS) + 1}/${SHARDS}`] }),
  };
  for (const [part, args] of Object.entries(parts)) {
    const twin = await runTry(directory, `twin-${part}`, [...args, ...plantedCommand(name, "--fixed")]);
    const isAvoided = part === "plan" && twin.results?.[0]?.verdict === "not reached";
    yield { holds: twin.verdict === "passed" || isAvoided, text: `the twin, ${part}: ${reportText(twin)}` };
  }
}

/** Runs `trimast try` on the programs and their twins. Returns a line for each program that fails a check, and keeps its files. */
export async function runPlanted(options: PlantedOptions): Promise<readonly string[]> {
  const names = options.names.length > 0 ? options.names : Object.keys(PLANTED);
  const unknown = names.find((name) => !isPlantedName(name));
  if (unknown !== undefined) throw new Error(`no program ${unknown}; there are: ${Object.keys(PLANTED).join(", ")}`);
  if (!Number.isInteger(options.repeats) || options.repeats < 0) throw new Error("--repeats takes a whole number");
  const wrong: string[] = [];
  for (const name of names.filter(isPlantedName)) {
    const directory = mkdtempSync(join(tmpdir(), `trimast-planted-${name}-`));
    let isGood = true;
    for await (const claim of prove(name, directory, options)) {
      options.progress(`${claim.holds ? "ok   " : "WRONG"} ${name}: ${claim.text}`);
      isGood &&= claim.holds;
    }
    if (isGood) rmSync(directory, { recursive: true, force: true });
    else wrong.push(`${name} failed its proof: see ${directory}`);
  }
  return wrong;
}
