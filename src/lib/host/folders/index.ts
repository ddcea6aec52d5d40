import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export { errnoName } from "./errno-name.ts";
export { isSpecialFile } from "./special-file.ts";
export { useNodeUmask } from "./umask.ts";
export { requireExecution, requireFileOwners, UnfitDisk } from "./unfit.ts";
export { classifyWriteFailure, existingFolder, freeBytesAt, ignoreFullDisk, type WriteFailure, withFailedPath } from "./write-failure.ts";

/** Written before anything else: what lies beside it may be tidied and removed. */
export const FOLDER_MARK = ".trimast.json";
const NAMED_MAX = 5;

export interface FolderRules {
  /** For messages: whose folder it is. */
  readonly owner: string;
  /** Names that others may have put there before the first start. */
  readonly prepared?: readonly string[];
  /** Whether a release that left no mark made a folder with these names. */
  isFormer(names: readonly string[]): boolean;
}
export class ForeignFolder extends Error {
  override readonly name = "ForeignFolder";
}

/**
 * Makes a program's own folder, or takes over that of an earlier start. One with other files is refused, because the program removes
 * what it does not know there.
 */
export function takeFolder(folder: string, { owner, prepared = [], isFormer }: FolderRules): void {
  if (existsSync(join(folder, FOLDER_MARK))) return;
  const names = existsSync(folder) ? readdirSync(folder) : [];
  const others = names.filter((name) => !prepared.includes(name));
  if (others.length > 0 && !isFormer(names))
    throw new ForeignFolder(`${folder} holds files that are not ${owner}'s: ${others.slice(0, NAMED_MAX).join(", ")}`);
  mkdirSync(folder, { recursive: true, mode: 0o755 });
  writeFileSync(join(folder, FOLDER_MARK), `${JSON.stringify({ formatVersion: 1 })}\n`, { mode: 0o600 });
}
export { resolveIfOutsideCwd } from "./outside-cwd.ts";
