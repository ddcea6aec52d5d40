// The last step of `.ci/run`: `main.ts RECORDS [--complete]` evaluates the results of both tiers in that folder, and retries failed files.
// `--complete` means that all programs are installed, so only listed skips are allowed.
import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { parseArgs } from "node:util";
import { RUN_SEED } from "../kit/seeds.ts";
import { ALLOWED_SKIPS } from "./allowed-skips.ts";
import { costsText } from "./costs.ts";
import { type RunRecord, readRecord } from "./record.ts";
import { SEED_LINE } from "./reporter.ts";
import { parseShard } from "./shards.ts";
import { testFiles } from "./tiers.ts";
import { failuresOf, judge, type Run, verdictText } from "./verdict.ts";

/** This exceeds every test's own timeout. */
const SECOND_TRY_MS_MAX = 1_200_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { complete: { type: "boolean", default: false } },
});
const [records = ""] = positionals;
if (records === "") throw new Error("main.ts RECORDS [--complete]");

function runOf(tier: "quick" | "rest"): Run {
  const files = Object.values(testFiles(process.cwd(), tier, parseShard(process.env["TRIMAST_SHARD"]))).flat();
  return { name: `the ${tier} tier`, files, ...readRecord(join(records, `${tier}.jsonl`)) };
}

function tryAgain(file: string): RunRecord {
  console.log(`\nonce more by itself: ${file}`);
  const record = join(records, "again.jsonl");
  rmSync(record, { force: true });
  const env = { ...process.env, TRIMAST_SHARD: "1/1", TRIMAST_SEED: String(RUN_SEED), TRIMAST_TEST_RECORD: record };
  spawnSync("npx", ["vitest", "run", file], { stdio: "inherit", env, timeout: SECOND_TRY_MS_MAX });
  return readRecord(record);
}

const verdict = judge([runOf("quick"), runOf("rest")], { allowedSkips: values.complete ? ALLOWED_SKIPS : undefined, tryAgain });
process.stdout.write(`\n${SEED_LINE}\n${verdictText(verdict)}`);
process.exitCode = failuresOf(verdict) === 0 ? 0 : 1;
if (verdict.results.some(({ cpuSeconds }) => cpuSeconds !== undefined))
  writeFileSync(join(records, "file-costs.json"), costsText(verdict.results));
