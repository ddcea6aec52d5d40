import { pollUntil } from "../../cluster/members/index.ts";
import { descendantsOf, isAlive, signal, signalGroup, startedWith } from "../../lib/host/process/index.ts";
import { type Child, hasEnded, waitForEnd } from "../../lib/host/programs/index.ts";

/** The cleanup process kills the children that are registered with it if this process dies. */
export interface Cleanup {
  killOnExit(child: Child, isGroup: boolean): void;
}

/** Returns whether the child's process group still had a member. */
function trySignalGroup({ pid }: Child, name: NodeJS.Signals): boolean {
  try {
    return pid !== undefined && signalGroup(pid, name);
  } catch {
    // macOS returns an error when all processes of the group have already exited.
    return false;
  }
}

const listMarked = (env: NodeJS.ProcessEnv) => startedWith(`KUBECACHEDIR=${env["KUBECACHEDIR"]}`);
const listMembers = (child: Child, env: NodeJS.ProcessEnv) => [
  ...(child.pid === undefined || hasEnded(child) ? [] : descendantsOf(child.pid)),
  ...listMarked(env),
];

/** Pauses or resumes the same processes that `stopProcessTree` stops. */
export function signalProcessTree(child: Child, env: NodeJS.ProcessEnv, name: "SIGSTOP" | "SIGCONT"): void {
  if (!hasEnded(child)) trySignalGroup(child, name);
  for (const member of listMembers(child, env)) signal(member, name);
}

/**
 * Stops a child that leads a process group, and everything that it has started. A daemon leaves both its group and its parent, so it is
 * recognized by KUBECACHEDIR in `env`, whose value no other instance shares.
 */
export async function stopProcessTree(child: Child, env: NodeJS.ProcessEnv, graceMs: number): Promise<void> {
  const members = listMembers(child, env);
  const isOver = (): true | undefined => (hasEnded(child) && !members.some((member) => isAlive(member))) || undefined;
  if (graceMs > 0 && trySignalGroup(child, "SIGTERM")) await pollUntil(graceMs, isOver);
  trySignalGroup(child, "SIGKILL");
  for (const member of [...members, ...listMarked(env)]) signal(member, "SIGKILL");
  await waitForEnd(child);
}
