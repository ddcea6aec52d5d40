import { existsSync, mkdirSync } from "node:fs";
import { readText } from "../../lib/host/text/index.js";
import { CLUSTER_LIMITS, type ClusterSpec, replaceFile, schedulerCopyPath } from "../cluster/index.js";
import { CliError } from "./errors.js";

/** Keeps a copy of the scheduler's configuration in the data directory. It is used when the original file is missing, as after a move. */
export function keepSchedulerConfig(dataDir: string, spec: ClusterSpec): ClusterSpec {
  const { schedulerConfig: file } = spec;
  const copy = schedulerCopyPath(dataDir);
  if (file === undefined || file === copy) return spec;
  if (existsSync(file)) {
    placeSchedulerConfig(dataDir, readText(file));
    return spec;
  }
  if (existsSync(copy)) return { ...spec, schedulerConfig: copy };
  throw new CliError("TE0101", `the scheduler's configuration ${file} is gone`, { fix: "trimast up --scheduler-config FILE" });
}

export function placeSchedulerConfig(dataDir: string, text: string): string {
  mkdirSync(dataDir, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  replaceFile(schedulerCopyPath(dataDir), text);
  return schedulerCopyPath(dataDir);
}
