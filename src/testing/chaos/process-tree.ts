import { pollUntil } from "../../cluster/members/index.ts";
import {
  descendantsOf,
  isAlive,
  listDaemons,
  signal,
  signalGroup,
  signalIfAllowed,
  signalMarked,
  startedWith,
} from "../../lib/host/process/index.ts";
import { type Child, hasEnded, waitForEnd } from "../../lib/host/programs/index.ts";

/** The cleanup process kills the children that are registered with it if this process dies. */
export interface Cleanup {
  killOnExit(child: Child, isGroup: boolean): void;
}

/** A child that leads a process group, and everything that it has started. */
export interface ProcessTree {
  readonly child: Child;
  /** A daemon leaves both its group and its parent, but keeps this mark of `markCommand`. */
  readonly mark: string;
  /** A container's engine does not pass the mark on. Such processes have this KUBECACHEDIR, whose value no other instance shares. */
  readonly env: NodeJS.ProcessEnv;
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

const listByVariable = ({ env }: ProcessTree) => startedWith(`KUBECACHEDIR=${env["KUBECACHEDIR"]}`);
const listDescendants = ({ child }: ProcessTree) => (child.pid === undefined || hasEnded(child) ? [] : descendantsOf(child.pid));

/** Pauses or resumes the same processes that `stopProcessTree` stops. */
export function signalProcessTree(tree: ProcessTree, name: "SIGSTOP" | "SIGCONT"): void {
  if (!hasEnded(tree.child)) trySignalGroup(tree.child, name);
  for (const member of [...listDescendants(tree), ...listByVariable(tree)]) signal(member, name);
  signalMarked(tree.mark, name);
}

/** Sends SIGTERM, and SIGKILL once all processes have ended or the grace period has. */
export async function stopProcessTree(tree: ProcessTree, graceMs: number): Promise<void> {
  const { child, mark } = tree;
  const members = [...listDescendants(tree), ...listByVariable(tree)];
  if (graceMs > 0) {
    const daemons = listDaemons(mark, child.pid);
    const isOver = (): true | undefined => (hasEnded(child) && ![...members, ...daemons].some((member) => isAlive(member))) || undefined;
    if ([trySignalGroup(child, "SIGTERM"), ...daemons.map((daemon) => signalIfAllowed(daemon, "SIGTERM"))].includes(true))
      await pollUntil(graceMs, isOver);
  }
  trySignalGroup(child, "SIGKILL");
  for (const member of [...members, ...listByVariable(tree)]) signal(member, "SIGKILL");
  signalMarked(mark, "SIGKILL");
  await waitForEnd(child);
}
