import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import { plansFor } from "../../../faults/search/index.js";
import { NoVerdict, type PlanResult, playPlans, prepare, REFERENCE_RUNS } from "../../try/index.js";
import { CliError, type ErrorCode, EXIT, type ExitCode } from "../errors.js";
import { CleanupProcess } from "../keeper/keeper.js";
import { TRY_PROGRESS_MS } from "../limits.js";
import type { Out } from "../out.js";
import { type TryFlags, type TryRequest, tryRequestOf } from "./flags.js";
import { junitOfNoVerdict, junitText, progressText, referenceLine, reportJson, resultText, summaryText, type TryReport } from "./report.js";

const CODES = { start: "TE0901", reference: "TE0902", input: "TE0002" } as const satisfies Record<NoVerdict["about"], ErrorCode>;

/** Searches for faults that the program does not survive. */
export async function tryProgram(command: readonly string[], flags: TryFlags, out: Out): Promise<ExitCode> {
  const request = tryRequestOf(flags);
  const saveJunit = (text: string): void => {
    if (flags.junit === undefined) return;
    mkdirSync(dirname(flags.junit), { recursive: true });
    writeFileSync(flags.junit, text);
  };
  // Also proves that the file can be written, before the long part.
  saveJunit(junitOfNoVerdict(command, "trimast try did not finish"));
  const interrupted = new AbortController();
  for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.once(name, () => interrupted.abort());
  const screen = new Screen(out, flags.output === "json");
  const cleanup = await CleanupProcess.start(out);
  try {
    const report = await search({ command, request, flags, cleanup, screen, signal: interrupted.signal });
    saveJunit(junitText(report));
    screen.print(summaryText(out.style, report));
    const json = reportJson(report);
    if (flags.output === "json") out.print(JSON.stringify(json, undefined, 2));
    if (json.verdict === "failed") return EXIT.failed;
    return interrupted.signal.aborted ? EXIT.interrupted : json.verdict === "passed" ? EXIT.done : EXIT.notReady;
  } catch (error) {
    if (interrupted.signal.aborted) return EXIT.interrupted;
    if (!(error instanceof NoVerdict)) throw error;
    saveJunit(junitOfNoVerdict(command, error.message));
    if (flags.output === "json") out.print(JSON.stringify({ verdict: "none", code: CODES[error.about], why: error.message }, undefined, 2));
    throw new CliError(CODES[error.about], error.message, { fix: error.fix });
  } finally {
    screen.progress("");
    await cleanup.end();
  }
}

interface Search {
  readonly command: readonly string[];
  readonly request: TryRequest;
  readonly flags: TryFlags;
  readonly cleanup: CleanupProcess;
  readonly screen: Screen;
  readonly signal: AbortSignal;
}

async function search({ command, request, flags, cleanup, screen, signal }: Search): Promise<TryReport> {
  const { scenario, choose, jobs, limitMs, filesOf } = request;
  const beganMs = performance.now();
  const played = (runs: number): void => screen.progress(`  ${runs} of ${REFERENCE_RUNS} runs without faults`);
  played(0);
  const prepared = await prepare(
    scenario,
    { command, temporary: cleanup.directory, guard: (child) => cleanup.guard(child, true), signal },
    played,
  );
  const { reference } = prepared;
  screen.print(referenceLine(screen.style, reference));
  const all = plansFor(reference);
  const plans = choose(all);
  if (plans.length === 0 && all.length === 0)
    throw new NoVerdict("reference", "the program neither writes nor watches, so no fault can hit it", "give it work with --steps");
  if (plans.length === 0) {
    const kinds = [...new Set(all.map(({ kind }) => kind))].join(",");
    throw new NoVerdict("input", "--only and --except leave no plan for this program", `its plans have these faults: ${kinds}`);
  }
  const untilMs = beganMs + limitMs;
  const sofar: PlanResult[] = [];
  const showProgress = (): void =>
    screen.progress(progressText({ results: sofar, plans: plans.length }, { jobs, limitMs: untilMs - performance.now() }));
  const finished = (result: PlanResult): void => {
    sofar.push(result);
    const text = resultText(screen.style, result, { command, plans: plans.length });
    if (text !== undefined) screen.print(text);
    showProgress();
  };
  showProgress();
  const results = await playPlans(prepared, plans, {
    jobs,
    untilMs,
    failuresMax: flags.failFast ? 1 : Number.POSITIVE_INFINITY,
    filesOf,
    finished,
  });
  return { command, scenario, reference, plans: plans.length, results, tookMs: performance.now() - beganMs };
}

/** Results, and below them one line of progress on standard error. A pipe gets that line now and then. */
class Screen {
  readonly style: Out["style"];
  readonly #out: Out;
  readonly #isJson: boolean;
  #shownMs = performance.now();

  constructor(out: Out, isJson: boolean) {
    this.#out = out;
    this.#isJson = isJson;
    this.style = out.style;
  }
  print(text: string): void {
    this.progress("");
    if (!this.#isJson) this.#out.print(text);
  }
  progress(text: string): void {
    if (process.stderr.isTTY) process.stderr.write(`\r\u001b[K${text}`);
    else if (text !== "" && performance.now() - this.#shownMs > TRY_PROGRESS_MS) {
      this.#shownMs = performance.now();
      this.#out.complain(text);
    }
  }
}
