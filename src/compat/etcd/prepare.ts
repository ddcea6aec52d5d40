import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { throwIfRestoreUnfinished } from "../../cluster/directory/index.js";
import type { Log } from "../../lib/host/index.js";
import { throwIfForeignData } from "../../operations/start/index.js";
import { discoverCluster } from "./discovery.js";
import type { EtcdSettings } from "./flags.js";
import { buildMemberConfig, dataDirOf, type EtcdMemberConfig } from "./member-config.js";
import { linkWalDirectory } from "./wal-directory.js";

/**
 * Prepares to start `trimast etcd`, which runs one store member with etcd's flags. Builds the member's configuration,
 * checks its data directory, and returns the configuration. The link to `--wal-dir` is written only after all checks
 * have passed.
 */
export async function prepareMember(settings: EtcdSettings, log: Log): Promise<EtcdMemberConfig> {
  throwIfRestoreUnfinished(dataDirOf(settings));
  // Like etcd, skip discovery and ignore the --initial-* flags if the member already has a WAL.
  const hasWal = existsSync(resolve(dataDirOf(settings), "wal"));
  const memberConfig = buildMemberConfig(hasWal ? settings : await discoverCluster(settings, log));
  // Throw if the directory has no Trimast WAL yet, but contains a real etcd's data or unrelated files.
  throwIfForeignData(memberConfig.dataDir, memberConfig.cluster);

  const walDir = settings.get("wal-dir");
  if (walDir) linkWalDirectory(memberConfig.dataDir, walDir);
  return memberConfig;
}
