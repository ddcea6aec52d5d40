import { readlinkSync, statSync } from "node:fs";
import { dirname, resolve } from "node:path";

/**
 * True for a device, a pipe or a socket, or a symlink to one. Check a user-supplied path before renaming a file to or from it: as root,
 * that would replace `/dev/null` with a regular file.
 */
export function isSpecialFile(path: string): boolean {
  // Windows has its null device in every folder, and cannot stat it.
  if (process.platform === "win32" && /(^|[\\/])nul$/i.test(path)) return true;
  // /dev/stdout resolves to a regular file if the output is redirected, but a rename would still replace the link itself.
  if (isFileDescriptorPath(path)) return true;
  try {
    const stats = statSync(path);
    return !stats.isFile() && !stats.isDirectory();
  } catch {
    // The caller gets the same error when it opens the path.
    return false;
  }
}

function isFileDescriptorPath(path: string): boolean {
  const isDescriptor = (candidate: string): boolean => /^\/(dev|proc\/\w+)\/fd\/\d+$/.test(candidate);
  try {
    return isDescriptor(resolve(path)) || isDescriptor(resolve(dirname(path), readlinkSync(path)));
  } catch {
    return false;
  }
}
