import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { startProgram, waitForEnd } from "../../lib/host/programs/index.js";
import { imageSocket, openStoppedImages, ownUserNamespace, runtimeDirectory } from "../../node/containers/index.js";
import { isServed, type NodeImages, remoteImages } from "../../node/images/service/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { dataDirOf } from "../resolve.js";

export interface NodeImagesFlags {
  readonly dataDir?: string;
  readonly rootDir?: string;
}
/** Default folder of `trimast node`, and the data directory of a machine's service. */
const ROOT_DIR = "/var/lib/trimast";
/** Set for this program once more, inside of namespaces. */
const INSIDE = "TRIMAST_IMAGES_INSIDE";

/** Does `work` with the images of this machine's node: through the node if it runs, else in its directory. */
export async function withNodeImages(flags: NodeImagesFlags, work: (images: NodeImages) => Promise<ExitCode>): Promise<ExitCode> {
  const [directory = ""] = await nodeDirectories(flags);
  return withImagesIn([directory], ([images]) => work(images as NodeImages));
}

/** The same with all nodes that the cluster has on this machine. */
export async function withEveryNode(flags: NodeImagesFlags, work: (nodes: readonly NodeImages[]) => Promise<ExitCode>): Promise<ExitCode> {
  return withImagesIn(await nodeDirectories(flags), work);
}

async function withImagesIn(directories: readonly string[], work: (nodes: readonly NodeImages[]) => Promise<ExitCode>): Promise<ExitCode> {
  const running = await Promise.all(directories.map((directory) => isServed(imageSocket(directory))));
  // Files of an ordinary user's images have owners that only exist in a namespace.
  if (running.includes(false) && process.getuid?.() !== 0 && process.env[INSIDE] === undefined) return runInside();
  const nodes: NodeImages[] = [];
  const closing: (() => void)[] = [];
  try {
    for (const [i, directory] of directories.entries()) {
      if (running[i]) nodes.push(remoteImages(imageSocket(directory)));
      else {
        const stopped = await openStoppedImages(directory);
        closing.push(stopped.close);
        nodes.push(stopped.images);
      }
    }
    return await work(nodes);
  } finally {
    for (const close of closing) close();
  }
}

/** Returns the node directories on this machine, running nodes first. A changed host name is tolerated. */
export async function nodeDirectories(flags: NodeImagesFlags): Promise<readonly string[]> {
  const roots =
    flags.rootDir === undefined
      ? [...new Set([join(dataDirOf(flags.dataDir, process.env), "node"), join(ROOT_DIR, "node"), ROOT_DIR])]
      : [flags.rootDir];
  const groups = roots.map(runtimesIn).filter((directories) => directories.length > 0);
  for (const group of groups)
    for (const directory of group)
      if (await isServed(imageSocket(directory))) return [directory, ...group.filter((other) => other !== directory)];
  const [first] = groups;
  if (first === undefined) throw new CliError("TE0801", `no node keeps images in ${roots.join(" or ")}`);
  return first;
}
function runtimesIn(root: string): readonly string[] {
  const names = existsSync(root) ? readdirSync(root) : [];
  return names.flatMap((name) => runtimeDirectory(join(root, name)) ?? []);
}

/** Runs this very command in a user and a mount namespace, with all ids that the user has, as a node does. */
async function runInside(): Promise<ExitCode> {
  const options = [...(await ownUserNamespace()), "--mount"];
  const child = await startProgram("unshare", [...options, process.execPath, ...process.argv.slice(1)], {
    stdio: "inherit",
    env: { ...process.env, [INSIDE]: "1" },
  });
  await waitForEnd(child);
  return (child.exitCode ?? EXIT.failed) as ExitCode;
}
