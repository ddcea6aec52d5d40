import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { MasterStatus } from "../../cluster/control/index.js";
import type { ClusterFile } from "../../cluster/directory/index.js";
import { prepareCertificates } from "../../cluster/pki/index.js";
import { type ClusterBackup, placeKeys } from "../../master/backups/index.js";
import { askForMembers, refuseRecovery } from "../../master/machine/index.js";
import { askMemberOf } from "../observe/remote/index.js";
import { CliError } from "../../cli/errors.js";
import type { OwnMaster } from "../machine/index.js";

interface Survey {
  readonly dataDir: string;
  readonly own: OwnMaster;
  /** For a machine that has no keys yet. */
  readonly keys: ClusterBackup | undefined;
  readonly usesOwnData: boolean;
}

/** Asks all masters that this machine knows of, and throws if the cluster can go on without a recovery, or better from another machine. */
export async function refuseSurvivors({ dataDir, own: { spec, master }, keys, usesOwnData }: Survey): Promise<readonly MasterStatus[]> {
  const file: ClusterFile = { formatVersion: 1, spec, origin: "", masters: [] };
  const urls = spec.masters.flatMap((m) => m.advertiseClientUrls.slice(0, 1));
  const ask = (directory: string): Promise<readonly MasterStatus[]> => {
    // Without good certificates all would seem silent.
    prepareCertificates(directory, spec, [master]);
    return askForMembers(urls, askMemberOf(directory, file));
  };
  const answers = keys === undefined ? await ask(dataDir) : await withKeys(keys, ask);
  const refusal = refuseRecovery({ name: master.name, usesOwnData, answers });
  if (refusal !== undefined) throw new CliError("TE1004", refusal.why, { fix: refusal.fix });
  return answers;
}

async function withKeys<T>(keys: ClusterBackup, work: (directory: string) => Promise<T>): Promise<T> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-recover-"));
  try {
    placeKeys(directory, keys);
    return await work(directory);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
