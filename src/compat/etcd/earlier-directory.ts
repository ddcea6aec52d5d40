import { existsSync, realpathSync } from "node:fs";
import { join, resolve } from "node:path";
import { findFreePath, findStoreFolder, hasTrimastWal, isMemberData, listFolder } from "../../cluster/directory/index.ts";
import { DEFAULT_STORE, STORE, shellQuote } from "../../cluster/settings/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { earlierDataDirOf } from "./earlier-readings.ts";
import { type EtcdSettings, type ParsedEtcd, readFlags } from "./flags.ts";
import { advertisedPeerUrls, nameOf, parseMembers, type StartContext } from "./initial-cluster.ts";
import { dataDirOf } from "./member-config.ts";

/**
 * Keeps a member from starting empty while its data is in the directory that an earlier release chose for the same settings.
 * If both directories hold data, it only warns, because clients may already have used the current one.
 */
export async function checkEarlierDirectories(
  { settings, earlierReadings = [settings] }: ParsedEtcd,
  context: StartContext,
): Promise<void> {
  const dataDir = canonicalPath(dataDirOf(settings));
  const readingsByDirectory = new Map(earlierReadings.map((reading) => [canonicalPath(earlierDataDirOf(reading)), reading]));
  readingsByDirectory.delete(dataDir);
  for (const [earlierDir, reading] of readingsByDirectory) {
    const content = inspectDirectory(earlierDir);
    if (content === "empty") continue;
    if (content === "data" && (await belongsToPeer(earlierDir, { settings, reading }, context).catch(() => false))) continue;
    if (!context.hasData) throw content === "data" ? dataElsewhereError(earlierDir, dataDir) : unreadableError(earlierDir, dataDir);
    const finding = content === "data" ? "whose data is not served" : "which cannot be read";
    context.log.warn(`an earlier release used another data directory for these settings, ${finding}`, {
      "data-dir": dataDir,
      "earlier-data-dir": earlierDir,
    });
  }
}

const canonicalPath = (path: string): string => (existsSync(path) ? realpathSync(path) : resolve(path));

/** The state counts without the log, which may be on a disk that is not mounted. */
function inspectDirectory(directory: string): "data" | "empty" | "unreadable" {
  try {
    const storeFolder = findStoreFolder(directory);
    const hasState = listFolder(storeFolder).includes("promise.1") || listFolder(storeFolder, "backend").includes("CURRENT");
    return hasState || hasTrimastWal(directory) ? "data" : "empty";
  } catch {
    return "unreadable";
  }
}

/**
 * Returns true if the stored member ID is that of another member of --initial-cluster. An unknown ID proves nothing, because this
 * member may have joined later, or changed its URLs since.
 */
async function belongsToPeer(
  directory: string,
  { settings, reading }: { readonly settings: EtcdSettings; readonly reading: EtcdSettings },
  context: StartContext,
): Promise<boolean> {
  const { readStoredIds } = await import("../../operations/member-data/index.ts");
  const { memberIdOf } = await import("../../master/process/index.ts");
  const stored = await readStoredIds(directory);
  const { token = DEFAULT_STORE.token } = readFlags(STORE, settings);
  // The earlier release may have ignored this member's URLs too, and run it with the default, which a peer may have now.
  const ownUrls = [settings, reading].flatMap(advertisedPeerUrls);
  return [...parseMembers(settings, context)].some(
    ([name, urls]) => name !== nameOf(settings) && !urls.some((url) => ownUrls.includes(url)) && memberIdOf(urls, token) === stored?.id,
  );
}

/** The advice names single files, because either directory may be a mount point or hold other files. */
function dataElsewhereError(earlierDir: string, dataDir: string): OperationError {
  const names = findStoreFolder(earlierDir) === earlierDir ? listFolder(earlierDir).filter(isMemberData) : ["member"];
  const moveTo = (target: string): string =>
    `mkdir -p -m 700 ${shellQuote(target)} && (cd ${shellQuote(earlierDir)} && mv ${names.map(shellQuote).join(" ")} ${shellQuote(target)})`;
  return new OperationError(
    "wrongDirectory",
    `${dataDir} has no data, but ${earlierDir} has, which an earlier release used for these settings`,
    {
      fix: [
        `make sure that no member runs in ${earlierDir}`,
        `to serve that data: ${moveTo(dataDir)}`,
        `to start empty: ${moveTo(findFreePath(join(earlierDir, "set-aside")))}`,
        `if the data is another member's, ${NAME_DIRECTORY}`,
      ].join("\n"),
    },
  );
}

const NAME_DIRECTORY = "set --data-dir explicitly (in a file: at the top level, in lower case)";

const unreadableError = (earlierDir: string, dataDir: string): OperationError =>
  new OperationError(
    "wrongDirectory",
    `${dataDir} has no data, and ${earlierDir}, which an earlier release used for these settings, cannot be read`,
    {
      fix: `make it readable; or if it has no data of this member, ${NAME_DIRECTORY}`,
    },
  );
