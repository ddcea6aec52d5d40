import { isDeepStrictEqual } from "node:util";
import { listLiveMasters, listLiveProcesses, withCommandLock } from "../../cluster/directory/index.ts";
import { throwIfInOtherContainer } from "../../cluster/lock/index.ts";
import { stopMasters } from "../../cluster/members/index.ts";
import { killNodesKeepingPods } from "../../cluster/processes/index.ts";
import type { Report } from "../base/index.ts";
import { requireClusterFile, throwIfCopyOfRunningCluster } from "../observe/index.ts";
import { type InPlaceOptions, prepareInPlace, type RestoredInPlace, writeInPlace } from "../restore/index.ts";
import { settleInterruptedRestore } from "./interrupted-restore.ts";
import { wrapMasterError } from "./master-errors.ts";
import { withMembershipLock } from "./membership-lock.ts";
import { type StartEvent, startCluster } from "./start.ts";

export type InPlaceEvent = StartEvent | { readonly kind: "restored"; readonly restored: RestoredInPlace };

export interface RestoreInPlaceOptions extends InPlaceOptions {
  /** It is called when the backup has passed all checks, and before the cluster is stopped. */
  readonly confirm: () => Promise<boolean>;
  readonly report: Report<InPlaceEvent>;
}

/**
 * Implements `trimast snapshot restore --in-place`: it stops the masters of a cluster of `up`, replaces their data, and starts the
 * cluster. The supervisor keeps running, and with it a foreground `up`.
 */
export async function restoreInPlace(options: RestoreInPlaceOptions): Promise<"done" | "declined"> {
  const { dataDir, confirm, report } = options;
  throwIfCopyOfRunningCluster(dataDir);
  await withCommandLock(dataDir, () => settleInterruptedRestore(dataDir, report), report);
  const checked = await prepareInPlace(options);
  for (const text of checked.warnings) report({ kind: "warning", text });
  if (!(await confirm())) return "declined";

  const start = (): Promise<void> => startCluster({ dataDir, names: [], all: true, report });
  await withMembershipLock(dataDir, report, async () => {
    let hasStoppedMasters = false;
    const stopAndWrite = async (): Promise<RestoredInPlace> => {
      const file = requireClusterFile(dataDir);
      await throwIfInOtherContainer(dataDir, file);
      // Another command may have changed the masters or the settings while the user was asked.
      const prepared = isDeepStrictEqual(file.spec, checked.existingCluster?.spec) ? checked : await prepareInPlace(options);
      hasStoppedMasters = listLiveMasters(file).length > 0;
      await wrapMasterError(dataDir, stopMasters(dataDir, file, prepared.memberNames));
      // A node registers only at its start, and the backup may lack its Node object.
      await killNodesKeepingPods({ nodes: listLiveProcesses(file) });
      return writeInPlace(options, prepared);
    };
    const restored = await withCommandLock(dataDir, stopAndWrite, report).catch(async (error: unknown) => {
      if (hasStoppedMasters)
        await start().catch(({ message }: Error) => report({ kind: "warning", text: `the cluster was not started again: ${message}` }));
      throw error;
    });
    report({ kind: "restored", restored });
    await start();
  });
  return "done";
}
