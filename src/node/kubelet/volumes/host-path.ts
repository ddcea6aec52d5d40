import type { Stats } from "node:fs";
import { mkdir, open, stat } from "node:fs/promises";
import type { HostPathVolumeSource } from "../../../kube/api/index.ts";
import { ConfigError } from "../config/index.ts";

const EXPECTED: Readonly<Record<string, readonly [is: (found: Stats) => boolean, text: string]>> = {
  DirectoryOrCreate: [(found) => found.isDirectory(), "directory"],
  Directory: [(found) => found.isDirectory(), "directory"],
  FileOrCreate: [(found) => found.isFile(), "file"],
  File: [(found) => found.isFile(), "file"],
  Socket: [(found) => found.isSocket(), "socket file"],
  CharDevice: [(found) => found.isCharacterDevice(), "character device"],
  BlockDevice: [(found) => found.isBlockDevice(), "block device"],
};

/** Checks that a path of the machine is what the pod expects, or makes it where the type says so. */
export async function prepareHostPath({ path, type = "" }: HostPathVolumeSource): Promise<string> {
  if (type === "") return path;
  const [isExpected, text] = EXPECTED[type] ?? [];
  if (isExpected === undefined) throw new ConfigError(`${type} is an invalid volume type`);
  const found = await stat(path).catch(() => undefined);
  if (found !== undefined && isExpected(found)) return path;
  if (found !== undefined || !type.endsWith("OrCreate")) throw new ConfigError(`hostPath type check failed: ${path} is not a ${text}`);
  if (type === "DirectoryOrCreate") await mkdir(path, { recursive: true, mode: 0o755 });
  else await (await open(path, "a", 0o644)).close();
  return path;
}
