import type { RecoveryFacts } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { listBackups } from "../../master/backups/index.js";
import { asOldMasters, inheritRecoveries } from "../../master/machine/index.js";
import { type BackupOrigin, readOrigin } from "../member-data/index.js";
import { CliError } from "../../cli/errors.js";
import { wholeNumber } from "../../cli/kv/values.js";
import type { Out } from "../../cli/out.js";
import { warn } from "../../cli/style.js";
import type { OwnMaster } from "../machine/index.js";

/** Revisions must stay exact as numbers, also after many recoveries. */
const BUMP_MAX = 1e13;

export function bumpOf(flag: string | undefined): number {
  const bump = flag === undefined ? CLUSTER_LIMITS.KUBERNETES_BUMP : wholeNumber(flag, "--bump-revision");
  if (bump >= 1 && bump <= BUMP_MAX) return bump;
  throw new CliError("TE0002", `--bump-revision ${flag}: a recovery raises the revision by 1 to ${BUMP_MAX}`, {
    fix: "leave it out, or give more than the number of writes that this machine may have missed",
  });
}

interface Estate {
  readonly dataDir: string;
  readonly own: OwnMaster;
  readonly facts: RecoveryFacts;
  readonly source: BackupOrigin;
}

/** What the source and this machine's backups know of earlier clusters. The master's own data has just been saved as one of them. */
export async function inherit(
  { dataDir, own, facts, source }: Estate,
  out: Out,
): Promise<{ readonly revision: number; readonly facts: RecoveryFacts }> {
  const origins: BackupOrigin[] = [];
  for (const { path } of listBackups(dataDir, own.spec))
    await readOrigin(path).then(
      (origin) => origins.push(origin),
      ({ message }: Error) => out.complain(warn(out.errorStyle, `the revision of a backup is unknown: ${message}`)),
    );
  const [latest = source] = [...origins, source].sort((a, b) => b.revision - a.revision);
  // Backups in between may list masters that were removed since.
  const oldMasters = [...facts.oldMasters, ...asOldMasters([...latest.members, ...source.members])];
  const earlier = [latest, source].flatMap(({ recovery }) => recovery ?? []);
  return { revision: latest.revision, facts: inheritRecoveries({ ...facts, oldMasters }, earlier, own.master.advertisePeerUrls) };
}
