import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { type ControlRoutes, serveControl } from "../../cluster/control/index.ts";
import { watchForDirectoryRemoval } from "../../cluster/directory/index.ts";
import {
  closeStrayDescriptors,
  exitUnlessRecorded,
  hasLiveMasters,
  isRunningProgram,
  keepOwnLogShort,
  type NodesArguments,
  type ProcessArguments,
  type ProcessMessage,
  untilMastersReady,
} from "../../cluster/processes/index.ts";
import type { ChildProcessComponent } from "../../cluster/settings/index.ts";
import { replaceNodeLookup } from "../../lib/host/lookup/index.ts";
import { createNodeLog } from "../../lib/host/node/index.ts";
import { heldNetwork, needsNamespaces, runInNamespaces } from "./held-node.ts";
import type { OwnNodeArguments } from "./own-node.ts";

interface StartContext {
  readonly dataDir: string;
  readonly mastersReady: Promise<void> | undefined;
  readonly ready: () => void;
  readonly addRoutes: (routes: ControlRoutes) => void;
}

/** Resolves or calls `ready` when the component works; it goes on until its process is ended. */
type Start = (args: never, context: StartContext) => Promise<void>;

/** How the components of `COMPONENTS` start that have processes of their own. Each process loads one of them. */
const STARTS: Readonly<Record<ChildProcessComponent, Start>> = {
  "hollow nodes": startHollowNodes,
  "container node": startNode,
};
const OWN_NODE_FOLDER = "node";

async function startHollowNodes(args: NodesArguments, { dataDir, mastersReady, ready, addRoutes }: StartContext): Promise<void> {
  // `status` would report a process that does not list its failed nodes.
  addRoutes({ "GET /nodes": () => [] });
  const { runNodes } = await import("./index.ts");
  await mastersReady;
  // Masters exit with a parent that has not recorded them, and `status` would not show nodes that are left without them.
  if (!process.connected && (args.attached || !hasLiveMasters(dataDir))) process.exit(0);
  return runNodes(args, ready, addRoutes, dataDir);
}

/** The process that makes the namespaces only waits for the one inside: it loads no node. */
async function startNode(args: OwnNodeArguments): Promise<void> {
  const root = join(dirname(args.kubeconfig), OWN_NODE_FOLDER);
  if (needsNamespaces()) return runInNamespaces(root, args.attached);
  const { endPodsOf, runOwnNode } = await import("./index.ts");
  const place = { root, network: heldNetwork() };
  if (args.endsPods !== true) return runOwnNode(args, place);
  await endPodsOf(args, place);
  return new Promise(() => tell({ kind: "ready" }, () => process.exit(0)));
}

function tell(message: ProcessMessage, then: () => void = () => {}): void {
  if (process.connected) process.send?.(message, undefined, undefined, then);
  else then();
}

async function run(file: string): Promise<void> {
  closeStrayDescriptors();
  replaceNodeLookup();
  keepOwnLogShort(file);
  const args = JSON.parse(readFileSync(file, "utf8")) as ProcessArguments;
  // A rootless node runs this program again inside its namespaces. Only the outer process is recorded.
  if (args.isSupervised && heldNetwork() === undefined) exitUnlessRecorded();
  const mastersReady = args.waitsForMasters ? untilMastersReady() : undefined;
  const routes: ControlRoutes = { "GET /ping": () => ({ pid: process.pid }) };
  if (args.socket !== undefined) await serveControl(args.socket, routes);
  const dataDir = dirname(dirname(file));
  // Use SIGTERM, as `down` does, so that a node shuts its pods down before it exits.
  watchForDirectoryRemoval(dataDir, () => process.kill(process.pid, "SIGTERM"));
  const ready = (): void => tell({ kind: "ready" });
  await STARTS[args.component](args as never, { dataDir, mastersReady, ready, addRoutes: (more) => Object.assign(routes, more) });
  ready();
}

if (isRunningProgram("component-process")) {
  const file = process.argv[2];
  if (file === undefined) throw new Error("component-process needs the file of its arguments");
  run(file).catch(({ message }: Error) => {
    createNodeLog({}).error("the component cannot start", { why: message });
    tell({ kind: "failed", message }, () => process.exit(1));
  });
}
