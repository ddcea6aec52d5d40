import { isDeepStrictEqual } from "node:util";
import { type ClusterSpec, listReferencedFiles } from "../../cluster/settings/index.ts";
import { OperationError } from "../base/index.ts";

/**
 * Lists the files that masters read at startup. The scheduler's configuration is excluded, because a stored copy can
 * stand in for it.
 */
function referencedFiles(spec: ClusterSpec): readonly unknown[] {
  // `loops`, the list of controllers and schedulers to run, is undefined if the cluster has no Kubernetes API.
  const isStoreOnly = spec.loops === undefined;
  const apiFiles = isStoreOnly ? [] : listReferencedFiles(spec).filter((file) => file !== spec.schedulerConfig);
  return [
    ...apiFiles,
    ...spec.masters.flatMap(({ tls }) => [tls?.client, tls?.peer]).filter((tlsSettings) => tlsSettings?.kind === "files"),
  ];
}

/** Validates all files that the settings refer to. `spec` must list only the masters of this machine. */
export const validateReferencedFiles = (spec: ClusterSpec): Promise<void> => validateNewlyReferencedFiles(spec, undefined);

/**
 * Validates the files that the settings refer to, if any of them is not in `previous`. Call this before saving the
 * settings: a saved security setting cannot simply be removed again, so a broken file would block every later startup.
 * `next` must list only the masters of this machine.
 */
export async function validateNewlyReferencedFiles(next: ClusterSpec, previous: ClusterSpec | undefined): Promise<void> {
  const previousFiles = previous === undefined ? [] : referencedFiles(previous);
  if (referencedFiles(next).every((file) => previousFiles.some((other) => isDeepStrictEqual(file, other)))) return;
  const { checkSettingFiles } = await import("../../master/process/index.ts");
  await checkSettingFiles(next).catch((error: Error) => {
    throw new OperationError("startFailed", error.message, {
      fix: "correct that file, or its path in the cluster's settings",
      cause: error,
    });
  });
}
