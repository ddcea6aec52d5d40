import { statSync } from "node:fs";
import { join, sep } from "node:path";
import { listUnrelatedFiles, MEMBER_FOLDER } from "../../cluster/directory/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { throwIfForeignData } from "../../operations/start/index.ts";
import type { EtcdMemberConfig } from "./member-config.ts";

/** The store renames and deletes in `wal` and `backend`. The other names mark data of etcd or of a whole cluster. */
const IN_THE_WAY = /^(wal|backend|member|converting|proxy|started|cluster\.json)($|[\\/])/;
/** A failed first start leaves this folder. The caller has checked that it has no file of etcd. */
const PLACEHOLDER_FOLDER = join("member", "snap", sep);

/** Like etcd, a first start only warns of other files, unless they would be overwritten or show that the data is elsewhere. */
export function checkNewDirectory({ dataDir, cluster }: EtcdMemberConfig, log: Log): void {
  const isFile = statSync(dataDir, { throwIfNoEntry: false })?.isDirectory() === false;
  const others = isFile ? [] : listUnrelatedFiles(dataDir, MEMBER_FOLDER).filter((path) => path !== PLACEHOLDER_FOLDER);
  if (isFile || others.some((path) => IN_THE_WAY.test(path))) throwIfForeignData(dataDir, cluster);
  for (const filename of others) log.warn("found invalid file under data directory", { filename, "data-dir": dataDir });
}
