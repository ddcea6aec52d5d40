import { mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { removeAfterRun } from "./home.ts";

/** For a group of tests: it is gone after the run, also if all of them are skipped and nothing is cleaned up after them. */
export function folderFor(prefix: string): string {
  const made = mkdtempSync(join(tmpdir(), prefix));
  removeAfterRun(made);
  return made;
}
