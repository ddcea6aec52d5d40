import { statSync } from "node:fs";
import { listUnrelatedFiles, MEMBER_FOLDER } from "../../cluster/directory/index.js";
import type { Log } from "../../lib/host/index.js";
import { throwIfForeignData } from "../../operations/start/index.js";
import type { EtcdMemberConfig } from "./member-config.js";

/** The store renames and deletes in `wal` and `backend`. The other names mark data of etcd or of a whole cluster. */
const IN_THE_WAY = /^(wal|backend|member|converting|proxy|started|cluster\.json)($|[\\/])/;

/** Like etcd, a first start only warns of other files, unless they would be overwritten or show that the data is elsewhere. */
export function checkNewDirectory({ dataDir, cluster }: EtcdMemberConfig, log: Log): void {
  const isFile = statSync(dataDir, { throwIfNoEntry: false })?.isDirectory() === false;
  const others = isFile ? [] : listUnrelatedFiles(dataDir, MEMBER_FOLDER);
  if (isFile || others.some((path) => IN_THE_WAY.test(path))) throwIfForeignData(dataDir, cluster);
  for (const filename of others) log.warn("found invalid file under data directory", { filename, "data-dir": dataDir });
}
