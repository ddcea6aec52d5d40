import { existsSync, mkdirSync } from "node:fs";
import { readText } from "../../lib/host/text/index.js";
import { CLUSTER_LIMITS, type ClusterSpec, replaceFile, schedulerCopyPath } from "../cluster/index.js";
import { CliError } from "./errors.js";

/** Keeps a copy of the scheduler's configuration in the data directory. It is used when the original file is missing, as after a move. */
export async function keepSchedulerConfig(dataDir: string, spec: ClusterSpec): Promise<ClusterSpec> {
  const { schedulerConfig: file } = spec;
  const copy = schedulerCopyPath(dataDir);
  if (file === undefined || file === copy) return spec;
  if (existsSync(file)) {
    // Copies are read leniently, so a file with a mistake must not become one. The master that reads the file reports the mistake.
    if (await isValid(file)) placeSchedulerConfig(dataDir, readText(file));
    return spec;
  }
  if (existsSync(copy)) return { ...spec, schedulerConfig: copy };
  throw new CliError("TE0101", `the scheduler's configuration ${file} is gone`, { fix: "trimast up --scheduler-config FILE" });
}

async function isValid(file: string): Promise<boolean> {
  const { readSchedulerConfig } = await import("../master/loops/index.js");
  try {
    readSchedulerConfig(file);
    return true;
  } catch {
    return false;
  }
}

export function placeSchedulerConfig(dataDir: string, text: string): string {
  mkdirSync(dataDir, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  replaceFile(schedulerCopyPath(dataDir), text);
  return schedulerCopyPath(dataDir);
}
