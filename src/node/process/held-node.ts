import { resolve } from "node:path";
import type { ProcessMessage } from "../../cluster/processes/index.ts";
import { DELEGATED_GROUP, groupStarter } from "../../lib/host/cgroups/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { signalChild, startProgram } from "../../lib/host/programs/index.ts";
import { takeTurn } from "../../networking/network/index.ts";
import { holdNamespaces, releaseNamespaces } from "../containers/held/index.ts";

/** Set for the process inside: file of the network namespace that its pods are joined to. */
const NETWORK = "TRIMAST_NODE_NETWORK";
export const heldNetwork = (): string | undefined => process.env[NETWORK];

/** An ordinary user is root only in namespaces of its own. */
export const needsNamespaces = (): boolean => process.getuid?.() !== 0;

/** One after another: all nodes of this machine are in the same namespaces, in which their pods reach each other. */
async function alone<T>(directory: string, work: () => Promise<T>): Promise<T> {
  const turn = await takeTurn(`${resolve(directory)} namespaces`);
  await turn.begins;
  return work().finally(() => turn.end());
}

/**
 * Runs this very program once more inside of namespaces in which the user is root, and ends with it. The network stays the machine's, where the API
 * is; pods get that of the namespaces. Resolves when the inner process is ready.
 */
export async function runInNamespaces(directory: string, attached: boolean): Promise<void> {
  const { enter, holder, group } = await alone(directory, () => holdNamespaces(directory, createNodeClock()));
  const release = (): Promise<void> => alone(directory, () => releaseNamespaces(directory));
  // Containers begin beside this process, and a login session's group is one that nothing of the user's may leave.
  const starter = group === undefined ? undefined : groupStarter();
  const [program = "", ...args] = [...(starter?.before ?? []), ...enter.filter((option) => option !== "--net")];
  const child = await startProgram(program, [...args, process.execPath, ...process.argv.slice(1)], {
    stdio: ["ignore", "inherit", "inherit", "ipc"],
    env: { ...process.env, ...starter?.env, [NETWORK]: `/proc/${holder.pid}/ns/net`, ...(group && { [DELEGATED_GROUP]: group }) },
  }).catch(async (error: unknown): Promise<never> => {
    await release();
    throw error;
  });
  const stop = (): void => signalChild(child, "SIGTERM");
  for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, stop);
  if (attached) process.on("disconnect", stop);
  await new Promise<void>((ready, reject) => {
    let failure: string | undefined;
    child.once("message", (message: ProcessMessage) => {
      if (message.kind === "ready") ready();
      else failure = message.message;
    });
    // Its pods are gone: so may the namespaces be. A failure is told after that, because this process ends with it.
    child.once("exit", (code) => {
      release().finally(() => (failure === undefined ? process.exit(code ?? 1) : reject(new Error(failure))));
    });
  });
}
