// The cleanup process owns a temporary directory, perhaps with a cluster in it, and removes both when its parent ends in any way.

import { join, sep } from "node:path";
import { fixText } from "../../cluster/settings/index.js";
import { descendantsOf, isAlive, signal, signalGroup, startedWith } from "../../lib/host/process/index.js";
import { toCliError } from "../errors.js";
import type { Out } from "../out.js";
import { PLAIN } from "../style.js";
import type { UpFlags } from "../up/plan.js";
import { abandonedDirectories, makeDirectory, removeDirectory, showInUse } from "../../testing/keeper/index.js";
import { CLUSTER_FOLDER, type CleanupEvent, type CleanupRequest, type Guarded } from "../../testing/keeper/index.js";

const tell = (event: CleanupEvent): void => void (process.connected && process.send?.(event, undefined, undefined, () => {}));
const silent = (): void => {};
const out: Out = {
  style: PLAIN,
  errorStyle: PLAIN,
  isTty: false,
  print: silent,
  printData: silent,
  complain: (text) => tell({ kind: "warning", text }),
};

const directory = makeDirectory();
const ending = new AbortController();
let guarded: readonly Guarded[] = [];
let isParentDone = false;
let cluster: Promise<unknown> = Promise.resolve();

async function runCluster(flags: UpFlags, env: NodeJS.ProcessEnv): Promise<void> {
  Object.assign(process.env, env);
  const own = { ...flags, dataDir: join(directory, CLUSTER_FOLDER), ports: "auto", context: false, json: true };
  const failed = (error: unknown): void => {
    const { code, message, fix } = toCliError(error);
    tell({ kind: "failed", code, message, fix: fixText(fix, "run") });
  };
  const joined = (nodes: Promise<void>): void => void nodes.then(() => tell({ kind: "ready" }), failed);
  await (await import("../up/up.js")).up(own, out, { signal: ending.signal, joined }).catch(failed);
}

function endGuarded(): void {
  // A parent may be killed after it started a program, and before it named it. Each has its cache in this directory.
  const unnamed = isParentDone ? [] : startedWith(`KUBECACHEDIR=${directory}${sep}`).map((ref) => ({ ...ref, isGroup: false }));
  for (const one of [...guarded, ...unnamed].filter((ref) => isAlive(ref))) {
    const descendants = descendantsOf(one.pid);
    if (one.isGroup) signalGroup(one.pid, "SIGKILL");
    for (const ref of [one, ...descendants]) signal(ref, "SIGKILL");
  }
}

async function end(): Promise<void> {
  ending.abort();
  endGuarded();
  await cluster;
  await removeDirectory(directory, out);
  for (const abandoned of abandonedDirectories()) await removeDirectory(abandoned, out).catch(silent);
}
const exitAfterEnd = (): void => {
  if (ending.signal.aborted) return;
  end().then(
    () => process.exit(0),
    () => process.exit(1),
  );
};

process.on("message", (order: CleanupRequest) => {
  if (order.kind === "guard") guarded = order.processes;
  else if (order.kind === "done") isParentDone = true;
  else cluster = runCluster(order.flags, order.env);
});
// Signals for a whole tree of processes come here too. The parent decides when the command is over, and its end closes the channel.
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"]) process.on(name, silent);
process.on("disconnect", exitAfterEnd);
showInUse(directory);
tell({ kind: "directory", path: directory });
if (!process.connected) exitAfterEnd();
