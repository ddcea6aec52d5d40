import { listVolumes } from "../../cluster/directory/index.ts";
import { createCopy } from "../../operations/restore/index.ts";
import { formatCommandLine, readRestoreRequest } from "../restore/restore.ts";
import { resolveUpSettings } from "../settings.ts";
import type { UpFlags } from "./flags.ts";

/** Creates the cluster that `up --from` then starts like any stopped one. Resolves with warnings. */
export async function createFromBackup(file: string, dataDir: string, flags: UpFlags): Promise<readonly string[]> {
  // Wrong settings must be refused now, because the same command is refused once the directory has a cluster.
  const { kubernetes } = (await resolveUpSettings(flags, undefined)).spec;
  const requestedCluster = await readRestoreRequest(flags);
  const { warnings, volumes } = await createCopy({ file, dataDir, kubernetes, requestedCluster, command: formatCommandLine() });
  return volumes.kind === "missing" ? [...warnings, `not in the backup: the files of ${listVolumes(volumes.volumes)}`] : warnings;
}
