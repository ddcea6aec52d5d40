import { existsSync, readdirSync } from "node:fs";
import { join, resolve } from "node:path";
import { generationOf } from "./files.ts";
import { MARKER_FILE } from "./marker.ts";

/** Lists LevelDB's lock files, unless the backend is certainly closed. The marker is written before it opens, and removed after it has closed. */
export function listLockFilesIfOpen(directory: string): readonly string[] {
  if (!existsSync(join(directory, MARKER_FILE))) return [];
  const generations = readdirSync(directory).filter((name) => generationOf(name) !== undefined);
  return generations.map((name) => resolve(directory, name, "LOCK")).filter((path) => existsSync(path));
}
