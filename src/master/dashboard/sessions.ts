import { existsSync, readdirSync, rmSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { isRemoteMaster, ownedPath, readClusterFile } from "../../cluster/directory/index.ts";
import { FILE_MODE } from "../../cluster/limits/index.ts";
import type { EndedSessions } from "../../dashboard/server/index.ts";
import { SESSION_MS } from "../../dashboard/server/seal/index.ts";
import { encodeJson, utf8 } from "../../lib/base/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import { type EtcdApi, rangeRequest } from "../../store/etcd/api/index.ts";
import { onceIn } from "./once.ts";

const KEY_PREFIX = "/trimast.dev/dashboard/ended-sessions/";
const FILE_PREFIX = "ended-session-";

/**
 * Remembers the sessions whose users have signed out. The page must work without a quorum, so the masters of this machine learn of it
 * through a file, even if they are cut off. The store carries it to the other machines.
 */
export function createEndedSessions(dataDir: string, etcd: EtcdApi, clock: Clock): EndedSessions {
  const pathOf = (id: string): string => ownedPath(dataDir, "run", `${FILE_PREFIX}${id}.json`);
  const store = onceIn(etcd, clock, KEY_PREFIX);
  return {
    add: async (id, untilMs) => {
      removeExpired(dirname(pathOf(id)), clock.wallMs());
      writeFileSync(pathOf(id), encodeJson({ untilMs }), { mode: FILE_MODE });
      if (readClusterFile(dataDir)?.spec.masters.every((master) => !isRemoteMaster(dataDir, master)))
        void store(id, untilMs).catch(() => {});
      else await store(id, untilMs);
    },
    has: async (id) =>
      existsSync(pathOf(id)) || (await etcd.range({}, rangeRequest({ key: utf8(KEY_PREFIX + id), serializable: true }))).kvs.length > 0,
  };
}

function removeExpired(folder: string, nowMs: number): void {
  for (const name of readdirSync(folder).filter((each) => each.startsWith(FILE_PREFIX))) {
    const writtenMs = statSync(join(folder, name), { throwIfNoEntry: false })?.mtimeMs ?? nowMs;
    if (nowMs - writtenMs > SESSION_MS) rmSync(join(folder, name), { force: true });
  }
}
