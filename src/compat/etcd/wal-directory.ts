import { existsSync, lstatSync, mkdirSync, readlinkSync, realpathSync, rmdirSync, symlinkSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { hasMemberData, listFolder, syncDirectory } from "../../cluster/directory/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";

const SIBLING_LOG = join("..", "wal");

/** Returns false if the log is in place already, and throws if it cannot be put there. It writes nothing. */
export function needsWalLink(storeFolder: string, walDir: string): boolean {
  const log = resolve(storeFolder, "wal");
  const place = resolve(walDir);
  if (resolveParents(place) === resolveParents(log)) return false;
  const present = lstatSync(log, { throwIfNoEntry: false });
  if (present?.isSymbolicLink()) {
    const known = resolve(storeFolder, readlinkSync(log));
    if (known === place) return false;
    throw new OperationError("wrongDirectory", `the log of ${storeFolder} is in ${known}, not in ${place}`, {
      fix: `--wal-dir ${shellQuote(known)}`,
    });
  }
  if (present !== undefined && (!present.isDirectory() || hasMemberData(storeFolder))) {
    throw new OperationError("wrongDirectory", `${storeFolder} has its log in ${log}, not in ${place}`, {
      fix: `leave --wal-dir out; or move the log while the member is stopped: mv ${shellQuote(log)} ${shellQuote(place)} && ln -s ${shellQuote(place)} ${shellQuote(log)}`,
    });
  }
  const foreign = listFolder(place).filter((name) => name !== "lost+found");
  if (foreign.length > 0)
    throw new OperationError(
      "foreignFiles",
      `${place} is not empty, and ${storeFolder} knows nothing of a log there: ${foreign.slice(0, 3).join(", ")}`,
      {
        fix: `move those files away, or use --wal-dir ${shellQuote(join(place, "trimast"))}`,
      },
    );
  return true;
}

/** With `--wal-dir`, the log is on another disk, and the store folder has a link to it. The caller holds the store folder's lock. */
export function linkWalDirectory(storeFolder: string, walDir: string): void {
  if (!needsWalLink(storeFolder, walDir)) return;
  const log = resolve(storeFolder, "wal");
  const place = resolve(walDir);
  if (existsSync(log)) rmdirSync(log);
  for (const folder of [place, storeFolder]) mkdirSync(folder, { recursive: true, mode: 0o700 });
  // A log beside `member` moves with the data directory, so a copy of that directory must not link to the original's log.
  const isNested = basename(storeFolder) === "member" && !lstatSync(storeFolder).isSymbolicLink();
  symlinkSync(isNested && place === resolve(storeFolder, SIBLING_LOG) ? SIBLING_LOG : place, log, "junction");
  syncDirectory(storeFolder);
}

/** Resolves links in all parts of the path but the last. The path need not exist. */
function resolveParents(path: string): string {
  const parent = dirname(path);
  if (parent === path) return path;
  return join(existsSync(parent) ? realpathSync(parent) : resolveParents(parent), basename(path));
}
