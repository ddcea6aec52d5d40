import { existsSync, renameSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join, resolve } from "node:path";
import {
  argumentsPath,
  type ClusterFile,
  ClusterFileBroken,
  ClusterFileTooNew,
  clusterFilePath,
  clusterFolder,
  DEFAULT_DATA_DIR,
  findMasters,
  hasTrimastWal,
  holdsEtcdData,
  isForeignClusterFile,
  listUnrelatedFiles,
  MEMBER_FOLDER,
  masterDirectory,
  type OwnedFolder,
  ownedPath,
  readClusterFile,
  removeTrimastFiles,
  startRecordPath,
} from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { shellQuote } from "../../cluster/settings/index.ts";
import { existingFolder, freeBytesAt } from "../../lib/host/folders/index.ts";
import { OperationError } from "../base/index.ts";

/** Free disk that a start needs: the first files of three new masters. */
const START_BYTES_MIN = 16 * 1024 * 1024;

/** Files in the way that an error names. */
const NAMED_MAX = 5;

/** The cluster of the directory. If cluster.json is lost and cannot be restored, the configuration that the cluster was created with can
 *  replace it: the masters refuse a wrong one. */
export function readStoredCluster(dataDir: string, isNamed: boolean): ClusterFile | undefined {
  try {
    return readClusterFile(dataDir);
  } catch (error) {
    if (!(error instanceof ClusterFileBroken) || error instanceof ClusterFileTooNew || !isNamed || findMasters(dataDir).length === 0)
      throw error;
    renameSync(clusterFilePath(dataDir), `${clusterFilePath(dataDir)}.damaged`);
    return undefined;
  }
}

/** For a first start that finds another cluster's data: takes away what it is about to write, and nothing that is there now. */
export function prepareUndo(dataDir: string, { masters }: ClusterSpec): () => void {
  const fresh = masters.map((m) => masterDirectory(dataDir, m.name)).filter((directory) => !existsSync(directory));
  const records = fresh.map(startRecordPath).filter((record) => !existsSync(record));
  return () => {
    for (const directory of fresh) removeTrimastFiles(directory, MEMBER_FOLDER, "LOCK");
    for (const record of records) rmSync(record, { force: true });
    removeTrimastFiles(dirname(argumentsPath(dataDir, "")), { files: /\.json$/ }, "control.sock");
    rmSync(clusterFilePath(dataDir), { force: true });
  };
}

/** Before anything is written: a new cluster begins in a directory of its own. An existing cluster starts even if other files were put
 *  beside it since. */
export function throwIfUnrelatedFiles(dataDir: string, spec: Pick<ClusterSpec, "masters">): void {
  if (readClusterFile(dataDir) !== undefined) return;
  const masters = spec.masters.map((m) => m.name);
  if (masters.some((name) => hasTrimastWal(join(dataDir, name)))) return;
  refuse(dataDir, clusterFolder(masters), { foreign: foreignByContent(dataDir), named: namedFiles(spec) });
}

const MEGABYTE = 1024 * 1024;
/** A start on a full disk would fail half way. */
export function throwIfDiskFull(dataDir: string): void {
  const free = freeBytesAt(dataDir) ?? Number.POSITIVE_INFINITY;
  if (free < START_BYTES_MIN)
    throw new OperationError("diskFull", `the disk of ${dataDir} is full: ${Math.floor(free / MEGABYTE)} MB free`);
}

/** Returns a folder on a full disk among those that the words of a command line name, or undefined if none is full. */
export function fullPlace(words: readonly string[]): string | undefined {
  const places = [...words.filter((word) => !word.startsWith("-")), tmpdir()].map(existingFolder);
  return places.find((place) => (freeBytesAt(place) ?? Number.POSITIVE_INFINITY) < MEGABYTE);
}

/** Certificates, configurations and logs that the command line, the environment or the specification names may lie in the directory. */
function namedFiles(spec: object): readonly string[] {
  const texts: string[] = [
    ...process.argv.slice(2),
    ...Object.entries(process.env).flatMap(([k, v]) => (/^(ETCD|TRIMAST)_/.test(k) ? [v ?? ""] : [])),
  ];
  JSON.stringify(spec, (_, value: unknown) => {
    if (typeof value === "string") texts.push(value);
    return value;
  });
  return texts.flatMap((text) => text.split(/[=,]/)).flatMap((part) => (isFile(part) ? [resolve(part)] : []));
}
function isFile(path: string): boolean {
  try {
    return statSync(path).isFile();
  } catch {
    // Most words are no paths at all.
    return false;
  }
}

/** Files with our names but another origin, because the names are common. Our kubeconfig always has its authority's certificate beside it. */
function foreignByContent(dataDir: string): readonly string[] {
  const kubeconfig = existsSync(kubeconfigPath(dataDir)) && !existsSync(ownedPath(dataDir, "pki", "ca.crt"));
  return [...(isForeignClusterFile(dataDir) ? ["cluster.json"] : []), ...(kubeconfig ? ["kubeconfig"] : [])];
}

/** The same for a member's own directory, as etcd's --data-dir names it. */
export function throwIfForeignData(directory: string, spec: Pick<ClusterSpec, "masters">): void {
  if (!hasTrimastWal(directory)) refuse(directory, MEMBER_FOLDER, { foreign: [], named: namedFiles(spec) });
}

interface KnownFiles {
  readonly foreign: readonly string[];
  readonly named: readonly string[];
}

function refuse(directory: string, folder: OwnedFolder, known: KnownFiles): void {
  if (holdsEtcdData(directory)) {
    const fix = `trimast import ${shellQuote(directory)} brings the data over; or name another --data-dir`;
    throw new OperationError("etcdData", `${directory} holds the data of a real etcd (${join(directory, "member")})`, { fix });
  }
  if (statSync(directory, { throwIfNoEntry: false })?.isDirectory() === false)
    throw new OperationError("foreignFiles", `${directory} is a file, not a directory`, { fix: "name a directory: --data-dir DIR" });
  const foreign = [...known.foreign, ...listUnrelatedFiles(directory, folder, known.named)];
  if (foreign.length === 0) return;
  const more = foreign.length > NAMED_MAX ? ` and ${foreign.length - NAMED_MAX} more` : "";
  throw new OperationError(
    "foreignFiles",
    `${directory} holds files that are not Trimast's: ${foreign.slice(0, NAMED_MAX).join(", ")}${more}`,
    {
      fix: `name a directory of its own: --data-dir ${shellQuote(freshName(directory))}`,
    },
  );
}

/** In the working directory that is the usual name. */
const freshName = (directory: string): string => (resolve(directory) === process.cwd() ? DEFAULT_DATA_DIR : join(directory, "trimast"));
