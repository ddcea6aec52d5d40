// Records what the judges of a real run are told, for laws.test.ts. Load it into the run:
//   CHAOS_RECORD=test/faults/records/NAME.json.zst NODE_OPTIONS="--import $PWD/test/faults/laws-recorder.ts" trimast run --chaos ...
import { subscribe } from "node:diagnostics_channel";
import { writeFileSync } from "node:fs";
import { constants, zstdCompressSync } from "node:zlib";
import type { FaultRecord } from "../../src/faults/chaos/index.ts";
import type { JudgeOptions, Observation } from "../../src/testing/chaos/judges.ts";

export interface RunRecord {
  readonly instances: readonly string[];
  readonly faults: readonly FaultRecord[];
  /** Maps each journal to its master. */
  readonly masters: Readonly<Record<string, string>>;
  readonly observations: readonly Observation[];
}

const observations: Observation[] = [];
const masters: Record<string, string> = {};
let run: JudgeOptions | undefined;

subscribe("trimast:chaos:observation", (message) => {
  const { observation, options } = message as { observation: Observation; options: JudgeOptions };
  run = options;
  observations.push(observation);
  if (observation.kind === "entry") masters[observation.entry.source] ??= options.findMaster(observation.entry.source);
});

process.on("exit", () => {
  if (run === undefined) return;
  const record: RunRecord = { instances: run.instances, faults: run.faults, masters, observations };
  const params = { [constants.ZSTD_c_compressionLevel]: 19 };
  writeFileSync(process.env["CHAOS_RECORD"] as string, zstdCompressSync(JSON.stringify(record), { params }));
});
