import { realpathSync, statSync } from "node:fs";
import type { ClusterProcess } from "../processes/process-state.js";
import type { ClusterFile } from "./formats.js";

// A copy of a project folder has a cluster.json that names the processes of the original. Commands in the copy must not take them for their own.

/** Records in each process which directory it serves. A process keeps the record when another release writes the file. */
export function withDirectory(file: ClusterFile, dataDir: string): ClusterFile {
  const directory = realpathSync(dataDir);
  const record = <P extends ClusterProcess>(entry: P): P => ({ ...entry, directory });
  const { supervisor, masters, nodes } = file;
  const { copiedFrom: _, ...started } = file;
  return {
    ...(masters.length > 0 ? started : file),
    masters: masters.map(record),
    ...(nodes && { nodes: nodes.map(record) }),
    ...(supervisor && { supervisor: record(supervisor) }),
  };
}

/** Leaves out the processes that serve another directory. */
export function withOwnProcesses(file: ClusterFile, dataDir: string): ClusterFile {
  const { supervisor, ...rest } = file;
  const directories = new Set([supervisor, ...file.masters, ...(file.nodes ?? [])].flatMap((entry) => entry?.directory ?? []));
  const others = [...directories].filter((directory) => isOtherDirectory(directory, dataDir));
  const [copiedFrom] = others;
  if (copiedFrom === undefined) return file;
  const isOwn = ({ directory = "" }: ClusterProcess): boolean => !others.includes(directory);
  return {
    ...rest,
    copiedFrom,
    masters: file.masters.filter(isOwn),
    ...(file.nodes && { nodes: file.nodes.filter(isOwn) }),
    ...(supervisor && isOwn(supervisor) && { supervisor }),
  };
}

/** A directory that is gone was moved here, and one that cannot be examined proves nothing. */
function isOtherDirectory(directory: string, dataDir: string): boolean {
  try {
    const [theirs, ours] = [statSync(directory, { bigint: true }), statSync(dataDir, { bigint: true })];
    return theirs.dev !== ours.dev || theirs.ino !== ours.ino;
  } catch {
    return false;
  }
}
