import { appendFileSync, closeSync, openSync, renameSync } from "node:fs";
import { join } from "node:path";
import type { Injector } from "../injector/index.ts";
import type { Side } from "../table/index.ts";
import type { JournalLine } from "./lines.ts";

// `trimast run --chaos` tests a program while it injects faults, which includes killing masters (control-plane processes). The API server
// and the store of each master have an `Injector`, which sees all client requests and applies faults to them. This file saves what an
// injector sees, so that the test can analyze the requests of all masters.

/**
 * This environment variable holds the directory for journals, the files in which a master logs client requests. Only
 * `trimast run --chaos` sets it, for its masters.
 */
export const JOURNALS_VARIABLE = "TRIMAST_CHAOS_JOURNALS";
/** A journal file gets this suffix after a failed write, so that the reader knows that events are missing. */
export const BROKEN_SUFFIX = ".broken";
const FILE_BYTES_MAX = 1024 ** 3;

/**
 * Appends every client event that the injector observes to a new file, as JSON lines, so that the events survive if
 * this master is killed. `side` says whether they come from the API server or the store. Does nothing outside a chaos
 * run.
 */
export function startJournalFile(injector: Injector, side: Side, folder = process.env[JOURNALS_VARIABLE], bytesMax = FILE_BYTES_MAX): void {
  if (folder === undefined) return;
  const path = join(folder, `${process.pid}-${Date.now()}-${side}`);
  const file = openSync(path, "ax");
  let bytes = 0;
  const tryAppend = (line: Buffer): boolean => {
    bytes += line.length;
    if (bytes > bytesMax) return false;
    try {
      appendFileSync(file, line);
      return true;
    } catch {
      return false;
    }
  };
  const write = (line: JournalLine): void => {
    if (tryAppend(Buffer.from(`${JSON.stringify(line)}\n`))) return;
    // The journal is now incomplete, so stop recording and mark the file.
    subscription.stop();
    injector.onResponse = undefined;
    injector.onNote = undefined;
    try {
      renameSync(path, `${path}${BROKEN_SUFFIX}`);
      closeSync(file);
    } catch {
      // The file was deleted, which the reader notices too. The client's request must not fail for it.
    }
  };
  const subscription = injector.listen((event) => {
    // Skip the requests of the cluster's own masters and nodes (`isOwn`), except for writes that changed something. The test needs those to
    // verify that no acknowledged write was lost.
    if (!event.isOwn || (event.kind === "write" && event.changed.length > 0)) write(event);
  });
  injector.onNote = (attributes, details) => {
    if (!attributes.isOwn) write({ ...attributes, ...details, atMs: Date.now() });
  };
  injector.onResponse = (response) => write({ ...response, atMs: Date.now() });
}
