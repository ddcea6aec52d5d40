import { createHash } from "node:crypto";
import { unlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

/** Returns a name that is short enough for a socket or a pipe, and stands for this absolute path. */
export const toShortSocketName = (path: string): string => `trimast-${createHash("sha256").update(path).digest("hex").slice(0, 16)}`;

/** A socket is put here if its own path is too long, or lies on a file system that cannot hold it. */
export const toTemporarySocketPath = (path: string): string => join(tmpdir(), `${toShortSocketName(path)}.sock`);

/** Removes a socket, or the link to one in the temporary directory together with that socket. */
export function removeControlSocket(path: string): void {
  if (path.startsWith("\\\\")) return;
  for (const each of [path, toTemporarySocketPath(path)]) {
    try {
      // In some releases of Node.js, `rmSync` overlooks a link whose target is gone.
      unlinkSync(each);
    } catch (error) {
      const { code = "" } = error as NodeJS.ErrnoException;
      // The temporary directory may be read-only, which does not matter unless it is needed.
      if (each === path && !["ENOENT", "ENOTDIR"].includes(code)) throw error;
    }
  }
}
