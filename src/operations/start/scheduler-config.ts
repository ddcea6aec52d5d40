import { existsSync, mkdirSync } from "node:fs";
import { replaceFile, schedulerCopyPath } from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { OperationError } from "../base/index.ts";

/**
 * Saves a copy of the scheduler's configuration in the data directory. If the original file is missing, returns a spec
 * that uses the copy.
 */
export async function syncSchedulerConfigCopy(dataDir: string, spec: ClusterSpec): Promise<ClusterSpec> {
  const { schedulerConfig: file } = spec;
  const copy = schedulerCopyPath(dataDir);
  if (file === undefined || file === copy) return spec;
  if (existsSync(file)) {
    // Never copy an invalid file. The copy is parsed leniently, for compatibility with version 0.2.0, which could hide the error.
    // The master reports the error when it reads the original at startup.
    const isValid = await readSchedulerWarnings(file).then(
      () => true,
      () => false,
    );
    if (isValid) writeSchedulerConfigCopy(dataDir, readText(file));
    return spec;
  }
  if (existsSync(copy)) return { ...spec, schedulerConfig: copy };
  throw new OperationError("wrongSettings", `the scheduler's configuration ${file} is gone`, {
    fix: "put it back, or start the cluster with --scheduler-config FILE",
  });
}

/**
 * Parses a KubeSchedulerConfiguration, and returns a warning for each setting that has no effect. It throws for an
 * invalid file, which would otherwise show only in a master's log.
 */
export async function readSchedulerWarnings(path: string | undefined): Promise<readonly string[]> {
  if (path === undefined) return [];
  const { readSchedulerConfig } = await import("../../master/loops/index.ts");
  try {
    const { notes: warnings } = readSchedulerConfig(path);
    return warnings ?? [];
  } catch (error) {
    throw new OperationError("wrongSettings", (error as Error).message);
  }
}

export function writeSchedulerConfigCopy(dataDir: string, text: string): string {
  mkdirSync(dataDir, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  replaceFile(schedulerCopyPath(dataDir), text);
  return schedulerCopyPath(dataDir);
}
