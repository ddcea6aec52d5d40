import { type Dirent, fstatSync, readdirSync, rmdirSync, rmSync, statSync } from "node:fs";
import { join, resolve, sep } from "node:path";
import { OWN_PROCESSES, processName } from "../settings/index.ts";
import { isLockFile } from "./paths.ts";

/** Files by name, and the folders among them that have files of ours in turn. */
export interface OwnedFolder {
  readonly files: RegExp;
  readonly folders?: readonly (readonly [name: RegExp, folder: OwnedFolder])[];
}

// Everything that Trimast writes into a data directory. Files that are not in this table count as the user's, are never deleted, and keep
// `up` from using a directory. Code therefore gets its paths from `ownedPath`, which refuses a name that is missing here, and
// test/tidy/owned-paths.test.ts finds code that builds such a path by itself.

/** `replaceFile` can leave this temporary file beside any file of the table. */
const TEMPORARY_SUFFIX = /\.\d+\.tmp$/;
const hasFile = ({ files }: OwnedFolder, name: string): boolean => files.test(name) || files.test(name.replace(TEMPORARY_SUFFIX, ""));
const findFolder = ({ folders }: OwnedFolder, name: string): OwnedFolder | undefined =>
  folders?.find(([pattern]) => pattern.test(name))?.[1];

const LEVELDB: OwnedFolder = { files: /^(CURRENT|LOCK|LOG(\.old)?|MANIFEST-\d+|\d+\.(log|ldb|sst|dbtmp))$/ };
const BACKEND: OwnedFolder = { files: /^(CURRENT|RUNNING)(\.tmp)?$/, folders: [[/^gen-[1-9]\d*$/, LEVELDB]] };
const SEGMENTS = /^([0-9a-f]{16}\.wal(\.damaged-\d+(\.kept-\d+)?)?|blank-.*\.tmp|(founders|rebuilding|disk-full)(\.tmp)?)$/;
const LOG: OwnedFolder = { files: SEGMENTS, folders: [[/^rewrite\.tmp$/, { files: SEGMENTS }]] };
const NOTHING = /(?!)/;
const NO_FILES: OwnedFolder = { files: NOTHING };
const PAIR: OwnedFolder = { files: /^(cert|key)\.pem$/ };
const FIXTURES: OwnedFolder = { files: NOTHING, folders: [[/^(client|peer)$/, PAIR]] };

/** The master's part of the cluster's registry. */
const BLOBS: NonNullable<OwnedFolder["folders"]> = [
  [/^blobs$/, { files: NOTHING, folders: [[/^sha256$/, { files: /^[0-9a-f]{64}$/ }]] }],
  [/^partial$/, { files: /^([0-9a-f]{64}|add-\d+)$/ }],
];
const IMAGES: OwnedFolder = {
  files: NOTHING,
  folders: [
    ...BLOBS,
    [/^uploads$/, { files: /^[0-9a-f-]{36}$/ }],
    [
      /^mirror$/,
      {
        files: NOTHING,
        folders: [
          ...BLOBS,
          [/^tags$/, { files: /^[0-9a-f]{64}(\.new)?$/ }],
          [/^places$/, { files: NOTHING, folders: [[/^[0-9a-f]{64}$/, { files: /^[0-9a-f]{64}$/ }]] }],
        ],
      },
    ],
  ],
};

/** The files of a member's data. A restore stages them, and `rejoin` sets them aside. */
const MEMBER_DATA: OwnedFolder = {
  files: /^(identity\.json|removed|forced|(promise|lineage)\.[12])(\.tmp)?$|^(replaced|overruled)-[0-9a-f]+$/,
  folders: [
    [/^wal$/, LOG],
    [/^backend(\.damaged-\d+(\.kept-\d+)?)?$/, BACKEND],
  ],
};

/** The placeholder `snap/db` is not listed, because etcd's database has the same name. */
const NESTED_STORE: OwnedFolder = {
  files: new RegExp(`^LOCK(\\.fcntl)?$|${MEMBER_DATA.files.source}`),
  folders: [...(MEMBER_DATA.folders ?? []), [/^before-rejoin-\d+$/, MEMBER_DATA]],
};

export const isLogFile = (name: string): boolean => SEGMENTS.test(name);

export const isMemberData = (name: string): boolean => hasFile(MEMBER_DATA, name) || findFolder(MEMBER_DATA, name) !== undefined;

/** One member's own directory: what `etcd --data-dir` names, and what lies below a master's name in a cluster's directory. */
export const MEMBER_FOLDER: OwnedFolder = {
  files:
    /^(LOCK(\.fcntl)?|control\.sock|audit\.log(\.\d+)?|(identity\.json|removed|forced|(promise|lineage)\.[12])(\.tmp)?|(removed|restoring|(replaced|overruled)-[0-9a-f]+))$/,
  folders: [
    [/^wal$/, LOG],
    [/^backend(\.damaged-\d+(\.kept-\d+)?)?$/, BACKEND],
    [/^member$/, NESTED_STORE],
    [/^fixtures$/, FIXTURES],
    [/^images$/, IMAGES],
    [/^(restoring\.new|before-(rejoin|restore)-\d+)$/, MEMBER_DATA],
  ],
};

const PKI: OwnedFolder = {
  files:
    /^(making|((ca|etcd-ca|etcd|apiserver|admin|apiserver-kubelet-client|front-proxy-ca|front-proxy-client)\.(crt|key)|sa\.key)(\.new)?)$/,
};
/** Matches a file of an automatic backup. The groups are the master, day, hours, minutes, seconds, reason, release and suffix. */
export const BACKUP_FILE =
  /^([^_]+)_(\d{4}-\d\d-\d\d)T(\d\d)(\d\d)(\d\d\.\d{3})Z_(scheduled|upgrade|recovery)_([^_]{1,64})\.db((?:\.cluster)?(?:\.part)?)$/;
const BACKUPS: OwnedFolder = { files: new RegExp(`${BACKUP_FILE.source}|^[^.]+\\.id$`) };
const SOCKET_FOLDER: OwnedFolder = { files: /^control\.sock$/ };
const escaped = (text: string): string => text.replace(/[^\w-]/g, "\\$&");

/** What `--data-dir` names. */
export function clusterFolder(masters: readonly string[]): OwnedFolder {
  const names = masters.map(escaped).join("|");
  const processes = [...(names === "" ? [] : [names]), "nodes-\\d+", "container-node-\\d+", ...OWN_PROCESSES.map(processName)].join("|");
  return {
    files:
      /^(audit-[^/]{1,300}-\d{1,5}\.log(\.\d{1,4})?|fault-[0-9a-f-]{36}\.tally|cluster\.json(\.lock|\.damaged)?|kubeconfig(\.new|\.lock)?|(scheduler-config\.yaml|restoring|machine\.json|settings\.yaml|join\.kubeconfig))$/,
    folders: [
      [/^pki$/, PKI],
      [/^recovering$/, { files: NOTHING, folders: [[/^(old|new)$/, MEMBER_FOLDER]] }],
      [/^started$/, { files: /\.json$/ }],
      [/^logs$/, { files: new RegExp(`^(${processes})\\.log(\\.1)?$`) }],
      [
        /^run$/,
        {
          files: new RegExp(`^(control\\.sock|dashboard\\.html|service\\.pids|(ended-session-[\\w-]+|${processes})\\.json)$`),
          folders: [[/^chaos$/, SOCKET_FOLDER]],
        },
      ],
      ...(names === "" ? [] : [[new RegExp(`^(${names})$`), MEMBER_FOLDER] as const]),
      [/^backups$/, BACKUPS],
      // Hollow nodes take their faults on a socket. Where a process's start time cannot be read, its socket proves that it runs.
      [new RegExp(`^(${processes})$`), SOCKET_FOLDER],
      [/^\.trimast-doctor-\w{6}$/, { files: /^sync$/ }],
    ],
  };
}

function hasPath(table: OwnedFolder | undefined, [name = "", ...rest]: readonly string[]): boolean {
  if (table === undefined) return false;
  return rest.length === 0 ? hasFile(table, name) : hasPath(findFolder(table, name), rest);
}

/** Returns the path of a file in a cluster's or a member's directory. It throws if the table lacks that file, because `reset` would leave it. */
export function ownedPath(directory: string, ...names: readonly string[]): string {
  const path = join(directory, ...names);
  if (!hasPath(clusterFolder([]), names) && !hasPath(MEMBER_FOLDER, names))
    throw new Error(`${path} is missing from the table of owned files`);
  return path;
}

/** Files that file systems, version control and desktops leave in directories that are otherwise empty, and shells in a service's home. */
const IGNORED = /^(lost\+found|\.gitignore|\.gitkeep|\.keep|\.DS_Store|\.nfs\w*|\.snapshot|\.bash\w*|\.profile|\.cache)$/;

export const isIgnoredFile = (name: string): boolean => IGNORED.test(name);

/** Paths below `directory` that are not in the table; a folder without anything of ours is named once. `named`: absolute paths of files that the
 *  configuration names, which belong to the cluster and are not its own. */
export function listUnrelatedFiles(directory: string, folder: OwnedFolder, named: readonly string[] = []): readonly string[] {
  const ours = ownOutputs();
  const isNamed = (path: string): boolean => named.includes(resolve(directory, path));
  const holdsNamed = (path: string): boolean => named.some((file) => file.startsWith(resolve(directory, path) + sep));
  const look = (at: string, table: OwnedFolder): readonly string[] =>
    entriesOf(join(directory, at)).flatMap((entry) => {
      const path = at === "" ? entry.name : `${at}${sep}${entry.name}`;
      const inner = folderOf(directory, path, entry, table) ?? (holdsNamed(path) ? NO_FILES : undefined);
      if (inner !== undefined) return look(path, inner);
      if (isNamed(path) || IGNORED.test(entry.name) || (!entry.isDirectory() && hasFile(table, entry.name))) return [];
      return ours.has(fileId(join(directory, path)) ?? "") ? [] : [entry.isDirectory() ? `${path}${sep}` : path];
    });
  return look("", folder);
}

/** Deletes what the table names, and each folder that is empty then; `last` goes when all else is gone, so that a deletion that was
 *  interrupted can be repeated. Answers what is left. */
export function removeTrimastFiles(directory: string, folder: OwnedFolder, last: string): readonly string[] {
  const clear = (at: string, table: OwnedFolder): void => {
    // A new lock file would admit another process, so the old one stays until the data beside it is gone.
    for (const entry of entriesOf(join(directory, at)).toSorted((a, b) => Number(isLockFile(a.name)) - Number(isLockFile(b.name)))) {
      const path = join(at, entry.name);
      const inner = folderOf(directory, path, entry, table);
      if (inner !== undefined) {
        clear(path, inner);
        removeEmpty(join(directory, path));
      } else if (path !== last && !entry.isDirectory() && hasFile(table, entry.name)) rmSync(join(directory, path), { force: true });
    }
  };
  clear("", folder);
  rmSync(join(directory, last), { force: true });
  const left = entriesOf(directory).map((entry) => entry.name);
  // Removing the current directory would leave the caller's shell in one that does not exist.
  if (left.length === 0 && resolve(directory) !== process.cwd()) removeEmpty(resolve(directory));
  return left;
}

/** A link to a folder on another disk counts as the folder. */
function folderOf(directory: string, path: string, entry: Dirent, table: OwnedFolder): OwnedFolder | undefined {
  const inner = findFolder(table, entry.name);
  if (inner === undefined || entry.isDirectory()) return inner;
  return entry.isSymbolicLink() && isFolder(join(directory, path)) ? inner : undefined;
}

function entriesOf(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true }).sort((a, b) => (a.name < b.name ? -1 : 1));
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ENOENT") return [];
    throw error;
  }
}

function removeEmpty(directory: string): void {
  try {
    rmdirSync(directory);
  } catch {
    // Not empty, a link, or a mount point: it stays.
  }
}

/** `up > DIR/up.log`: the shell made that file a moment ago. */
function ownOutputs(): ReadonlySet<string> {
  const ids = [1, 2].flatMap((fd) => {
    try {
      const stats = fstatSync(fd);
      return stats.isFile() ? [`${stats.dev} ${stats.ino}`] : [];
    } catch {
      return [];
    }
  });
  return new Set(ids);
}
function fileId(path: string): string | undefined {
  const stats = statSync(path, { throwIfNoEntry: false });
  return stats && `${stats.dev} ${stats.ino}`;
}

export function isFolder(path: string): boolean {
  try {
    return statSync(path).isDirectory();
  } catch {
    // Not there, or below a file.
    return false;
  }
}
