import "../kit/home.ts";

import { parseArgs } from "node:util";
import { playDayApart } from "./day/apart.ts";
import { dayText } from "./day/run.ts";
import { runSoak, soakText } from "./run.ts";

/** `npm run soak -- [--requests N]`: ends with an error if a single request is lost. `npm run soak -- day [--minutes M]`: what a cluster takes that is in use. */
const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { requests: { type: "string", default: "100000" }, minutes: { type: "string", default: "60" } },
});
const SAMPLES = 30;
const KILL_MS = 10 * 60_000;

async function day(): Promise<void> {
  const durationMs = Number(values.minutes) * 60_000;
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  // Ctrl-C ends the day early, with its report: cut off, it would leave a cluster behind.
  const ended = new AbortController();
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => ended.abort());
  const report = await playDayApart({ durationMs, sampleMs: durationMs / SAMPLES, killMs: KILL_MS, progress: print, signal: ended.signal });
  print(dayText(report));
  process.exitCode = report.failures.length === 0 ? 0 : 1;
}
async function requests(): Promise<void> {
  const results = await runSoak(Number(values.requests));
  process.stdout.write(`${soakText(results)}\n`);
  process.exitCode = results.every((r) => r.lost === 0) ? 0 : 1;
}
await (positionals[0] === "day" ? day() : requests());
