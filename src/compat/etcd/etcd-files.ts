import { join } from "node:path";
import { hasPlaceholder, isIgnoredFile, listFolder, nestedStoreFolder } from "../../cluster/directory/index.ts";

/** This matches the segments of etcd's log, and the one that etcd allocates in advance. */
export const ETCD_LOG_FILE = /^([0-9a-f]{16}-[0-9a-f]{16}\.wal|[01]\.tmp)$/;
const UNFINISHED_PLACEHOLDER = /^db\.\d+\.tmp$/;

export const listEtcdLog = (...path: readonly string[]): readonly string[] =>
  listFolder(...path).filter((name) => ETCD_LOG_FILE.test(name));

/** Returns the names of etcd's files in `member/snap`. */
export const listEtcdState = (dataDir: string): readonly string[] =>
  listFolder(nestedStoreFolder(dataDir), "snap").filter((name) =>
    name === "db" ? !hasPlaceholder(dataDir) : !UNFINISHED_PLACEHOLDER.test(name) && !isIgnoredFile(name),
  );

/** Returns the paths of etcd's files below `member`, where Trimast's may be too. */
export function listEtcdFiles(dataDir: string): readonly string[] {
  const member = nestedStoreFolder(dataDir);
  return [
    ...listEtcdState(dataDir).map((name) => join(member, "snap", name)),
    ...listEtcdLog(member, "wal").map((name) => join(member, "wal", name)),
  ];
}
