import { isDeepStrictEqual } from "node:util";
import { type ClusterSpec, namedSettingFiles } from "../../cluster/settings/index.js";
import { OperationError } from "../base/index.js";

/**
 * Lists the files that masters read at their start. The scheduler's configuration is checked separately, because a copy
 * can replace it.
 */
function referencedFiles(spec: ClusterSpec): readonly unknown[] {
  const apiFiles = spec.loops === undefined ? [] : namedSettingFiles(spec).filter((file) => file !== spec.schedulerConfig);
  return [...apiFiles, ...spec.masters.flatMap(({ tls }) => [tls?.client, tls?.peer]).filter((side) => side?.kind === "files")];
}

/**
 * Validates the files that the settings name, if any of them is new. This runs before the settings are recorded,
 * because a recorded security setting cannot simply be removed again, so a broken file would block every later start.
 * `next` lists only the masters of this machine. Without `last`, all files count as new.
 */
export async function checkNewSettings(next: ClusterSpec, last: ClusterSpec | undefined): Promise<void> {
  const previousFiles = last === undefined ? [] : referencedFiles(last);
  if (referencedFiles(next).every((file) => previousFiles.some((other) => isDeepStrictEqual(file, other)))) return;
  const { checkSettingFiles } = await import("../../master/process/index.js");
  await checkSettingFiles(next).catch((error: Error) => {
    throw new OperationError("startFailed", error.message, {
      fix: "correct that file, or its path in the cluster's settings",
      cause: error,
    });
  });
}
