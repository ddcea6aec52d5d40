import { existsSync } from "node:fs";
import { hasQuorum, isAnyMasterUp } from "../../cluster/members/index.ts";
import { fixFor } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { observeLocalCluster } from "../../operations/observe/index.ts";

// These checks run before `trimast record` writes a cluster's history to a file.

export function assertFileDoesNotExist(path: string): void {
  if (existsSync(path)) throw new OperationError("wrongValue", `${path} exists`, { fix: "choose a different file name" });
}

/**
 * Throws if a recording cannot begin. Set `needsQuorum` if only the existing history is recorded, which must be read
 * immediately. A live recording can wait for a quorum.
 */
export async function checkRecordable(dataDir: string, file: string, { needsQuorum }: { readonly needsQuorum: boolean }): Promise<void> {
  const view = await observeLocalCluster(dataDir);
  // Even a live recording needs at least one running master (control-plane process).
  if (!needsQuorum && !isAnyMasterUp(view))
    throw new OperationError("notRunning", `no master runs in ${dataDir}`, { fix: fixFor("mastersDown") });
  assertFileDoesNotExist(file);
  if (needsQuorum && !hasQuorum(view.quorum)) throw new OperationError("noQuorum", "the cluster has no quorum");
}
