import { statSync } from "node:fs";

/**
 * True for a device, a pipe or a socket, also behind a link. Check a path that a user has named before renaming a file to it or away from it:
 * as root, that would replace `/dev/null` with a regular file.
 */
export function isSpecialFile(path: string): boolean {
  // Windows has its null device in every folder, and cannot stat it.
  if (process.platform === "win32" && /(^|[\\/])nul$/i.test(path)) return true;
  try {
    const stats = statSync(path);
    return !stats.isFile() && !stats.isDirectory();
  } catch {
    // Whoever opens the path gets the error.
    return false;
  }
}
