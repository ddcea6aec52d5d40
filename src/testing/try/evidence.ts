import { mkdirSync, writeFileSync } from "node:fs";
import { dirname } from "node:path";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import type { Stage } from "./stage.js";

/** `stem` is a path without an extension. */
export const filesAt = (stem: string) => ({ plan: `${stem}.json`, recording: `${stem}.recording.gz`, log: `${stem}.log` });

export function saveLog(stage: Stage, stem: string, verdict: string): void {
  stage.log.add("verdict", verdict);
  mkdirSync(dirname(stem), { recursive: true });
  writeFileSync(filesAt(stem).log, stage.log.text, { mode: CLUSTER_LIMITS.FILE_MODE });
}

/** Saves the run's log and recording. */
export async function saveEvidence(stage: Stage, stem: string, verdict: string): Promise<void> {
  saveLog(stage, stem, verdict);
  await stage.cluster.record(filesAt(stem).recording);
}
