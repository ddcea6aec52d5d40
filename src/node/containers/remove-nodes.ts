import { existsSync, readFileSync } from "node:fs";
import { readdir, rm, rmdir } from "node:fs/promises";
import { join, resolve } from "node:path";
import { FOLDER_MARK } from "../../lib/host/folders/index.ts";
import { runProgram, tryProgram } from "../../lib/host/programs/index.ts";
import { unmountAll } from "../images/index.ts";
import { isSocketListening } from "../images/service/index.ts";
import { removeLogFolders } from "../kubelet/log-folders/index.ts";
import { hasLivePods } from "./held/index.ts";
import { imageSocket } from "./node-images.ts";

/** Arguments of `unshare` that make an ordinary user root over all of its own ids, as in a node's namespace. */
export async function userNamespaceArguments(): Promise<readonly string[]> {
  const alone = ["--user", "--map-root-user"];
  const withRange = [...alone, "--map-auto"];
  return (await tryProgram("unshare", [...withRange, "true"])).exitCode === 0 ? withRange : alone;
}

/** The runtime's directory of a node of ours; undefined if it is another folder. */
export const runtimeDirectory = (node: string): string | undefined =>
  existsSync(join(node, "runtime/images")) ? join(node, "runtime") : undefined;

/** Whether the node in this folder has pods that were not shut down, while no process has its runtime open. */
export async function hasAbandonedPods(node: string): Promise<boolean> {
  const runtime = runtimeDirectory(node);
  if (runtime === undefined || (await isSocketListening(imageSocket(runtime)))) return false;
  // An exited container keeps its mounts and configuration until it is shut down, even in a stopped sandbox.
  const containers = await readdir(join(runtime, "containers")).catch(() => []);
  return containers.some((id) => existsSync(join(runtime, "containers", id, "config.json"))) || hasLivePods(runtime);
}

/** A restored one has volumes alone until it starts, and one that could not start has its mark. A runtime's own folder has that too. */
const isNode = (node: string): boolean =>
  runtimeDirectory(node) !== undefined ||
  existsSync(join(node, "claims")) ||
  (existsSync(join(node, FOLDER_MARK)) && !existsSync(join(node, "images")));

/** Deletes what the nodes below `root` wrote. False: a node or a container still runs, and nothing was deleted. */
export async function removeNodes(root: string): Promise<boolean> {
  const names = existsSync(root) ? await readdir(root) : [];
  const nodes = names.map((name) => resolve(root, name)).filter(isNode);
  const mounts = nodes.flatMap(mountsBelow);
  // Parts of volumes have the type of the disk that they are on, which is an overlay where the machine is a container itself.
  if (mounts.some(({ type, path }) => type === "overlay" && !path.includes("/volume-subpaths/"))) return false;
  for (const node of nodes) if (await isSocketListening(imageSocket(join(node, "runtime")))) return false;
  // Volumes that a killed node left. One may be a directory of the machine, whose files must stay.
  if (mounts.length > 0) await unmountAll(...mounts.map(({ path }) => path).reverse());
  if (nodes.some((node) => mountsBelow(node).length > 0)) return false;
  for (const node of nodes) {
    await removeLogFolders(node);
    const own = (await readdir(node)).filter((name) => OWN.test(name)).map((name) => join(node, name));
    if (process.getuid?.() === 0) for (const path of own) await rm(path, { recursive: true, force: true });
    // Other users of images own some of the files.
    else await runProgram("unshare", [...(await userNamespaceArguments()), "rm", "-rf", "--", ...own], { timeoutMs: REMOVE_MS });
    await rmdir(node).catch(() => {});
  }
  // The folder may hold other files.
  await rmdir(root).catch(() => {});
  return true;
}
/** What nodes, and pods by their volumes, write into a node's folder. Static pods (`manifests`) and all else there are people's files. */
const OWN =
  /^(\.trimast\.json|runtime|pki|logs|pods|claims|image-pulls\.json|masters\.json|gateways\.json|plugins|plugins_registry|device-plugins|pod-resources|resource-claims|checkpoints)$/;
const REMOVE_MS = 10 * 60_000;
/** In the order in which they were mounted. */
function mountsBelow(directory: string): readonly { readonly path: string; readonly type: string }[] {
  const lines = readFileSync("/proc/self/mounts", "utf8").split("\n");
  const mounts = lines.map((line) => line.split(" ")).map(([, path = "", type = ""]) => ({ path: unescaped(path), type }));
  return mounts.filter(({ path }) => path.startsWith(`${directory}/`));
}
/** The kernel writes spaces and the like as octal numbers. */
const unescaped = (path: string): string =>
  path.replace(/\\([0-7]{3})/g, (_, code: string) => String.fromCharCode(Number.parseInt(code, 8)));
