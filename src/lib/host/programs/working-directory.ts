import { realpathSync } from "node:fs";
import { parse } from "node:path";

// A long-lived process must survive the deletion of the folder in which its command was typed.

/** Returns the root directory if the working directory has been deleted, because Node.js cannot start in a deleted one. */
export function findCwdReplacement(): string | undefined {
  try {
    // `process.cwd()` would return a cached value.
    realpathSync.native(".");
    return undefined;
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ENOENT" ? parse(process.execPath).root : undefined;
  }
}
