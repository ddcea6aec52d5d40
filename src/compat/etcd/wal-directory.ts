import { lstatSync, mkdirSync, readdirSync, readlinkSync, rmdirSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { hasMemberData } from "../../cluster/directory/index.js";
import { shellQuote } from "../../cluster/settings/index.js";
import { OperationError } from "../../operations/base/index.js";

/** `--wal-dir`: the log lies on another disk, and the data directory has a link to it. */
export function linkWalDirectory(dataDir: string, walDir: string): void {
  const log = resolve(dataDir, "wal");
  const place = resolve(walDir);
  if (place === log) return;
  const present = lstatSync(log, { throwIfNoEntry: false });
  if (present?.isSymbolicLink()) {
    const known = resolve(dataDir, readlinkSync(log));
    if (known === place) return;
    throw new OperationError("wrongDirectory", `the log of ${dataDir} is in ${known}, not in ${place}`, {
      fix: `--wal-dir ${shellQuote(known)}`,
    });
  }
  if (present?.isDirectory() && !hasMemberData(dataDir)) rmdirSync(log);
  else if (present !== undefined) {
    throw new OperationError("wrongDirectory", `${dataDir} has its log in ${log}, not in ${place}`, {
      fix: `leave --wal-dir out; or move the log while the member is stopped: mv ${shellQuote(log)} ${shellQuote(place)} && ln -s ${shellQuote(place)} ${shellQuote(log)}`,
    });
  }
  mkdirSync(place, { recursive: true, mode: 0o700 });
  const foreign = readdirSync(place).filter((name) => name !== "lost+found");
  if (foreign.length > 0)
    throw new OperationError(
      "foreignFiles",
      `${place} is not empty, and ${dataDir} knows nothing of a log there: ${foreign.slice(0, 3).join(", ")}`,
      {
        fix: `move those files away, or use --wal-dir ${shellQuote(join(place, "trimast"))}`,
      },
    );
  mkdirSync(dataDir, { recursive: true, mode: 0o700 });
  symlinkSync(place, log);
}
