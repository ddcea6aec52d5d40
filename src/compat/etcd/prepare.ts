import {
  findStoreFolder,
  hasStagedConversion,
  hasTrimastWal,
  listFolder,
  nestedStoreFolder,
  throwIfBothLayouts,
  throwIfCopiedPlaceholder,
  throwIfRestoreUnfinished,
} from "../../cluster/directory/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { checkBitnamiSetup, readRootPassword } from "./bitnami.ts";
import { checkNewDirectory } from "./data-directory.ts";
import { discoverCluster } from "./discovery.ts";
import { checkEarlierDirectories } from "./earlier-directory.ts";
import { listEtcdFiles } from "./etcd-files.ts";
import type { Env, ParsedEtcd } from "./flags.ts";
import { mayHaveFormerPeers } from "./former-peers.ts";
import { adoptListedUrls } from "./initial-cluster.ts";
import { prepareLayout } from "./layout.ts";
import { buildMemberConfig, dataDirOf, type EtcdMemberConfig } from "./member-config.ts";
import { throwIfMembersUnclear } from "./unclear-members.ts";
import { widenMemberWildcards } from "./wildcards.ts";

/**
 * Prepares to start `trimast etcd`, which runs one store member with etcd's flags. Builds the member's configuration,
 * checks its data directory, and returns the configuration. Nothing is written before all checks have passed.
 */
export async function prepareMember(parsed: ParsedEtcd, log: Log, env: Env = {}): Promise<EtcdMemberConfig> {
  const rootPassword = readRootPassword(env);
  const dataDir = dataDirOf(parsed.settings);
  const walDir = parsed.settings.get("wal-dir") || undefined;
  throwIfRestoreUnfinished(dataDir);
  throwIfBothLayouts(dataDir);
  throwIfCopiedPlaceholder(dataDir);
  const needsConversion = listEtcdFiles(dataDir).length > 0 || [dataDir, nestedStoreFolder(dataDir)].some(hasStagedConversion);
  // A member whose log is lost or not mounted is not a new one.
  const hasState = ["backend", "promise.1"].every((name) => listFolder(findStoreFolder(dataDir)).includes(name));
  const hasData = needsConversion || hasTrimastWal(dataDir) || hasState;
  const context = { hasData, log };
  await checkEarlierDirectories(parsed, context);
  checkBitnamiSetup(parsed.settings, { ...context, env, hasConfigFile: parsed.earlierReadings !== undefined });

  // Like etcd, a member with data skips discovery.
  if (!hasData) throwIfMembersUnclear(parsed);
  const settings = hasData ? parsed.settings : await discoverCluster(parsed.settings, log);
  const memberConfig = buildMemberConfig(await adoptListedUrls(settings, context), context);
  if (!hasData) checkNewDirectory(memberConfig, log);

  if (needsConversion) await (await import("./conversion.ts")).convertRestoredDirectory({ ...memberConfig, walDir, log });
  await prepareLayout(dataDir, walDir, log);
  const { cluster, name } = memberConfig;
  const masters = await Promise.all(cluster.masters.map((master) => (master.name === name ? widenMemberWildcards(master, log) : master)));
  return {
    ...memberConfig,
    cluster: { ...cluster, masters },
    waitsForFormerPeers: mayHaveFormerPeers(settings, memberConfig),
    rootPassword,
  };
}
