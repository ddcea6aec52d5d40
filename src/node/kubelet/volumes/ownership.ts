import { execFile } from "node:child_process";
import { chmod, chown, stat } from "node:fs/promises";
import { delimiter, isAbsolute } from "node:path";
import { promisify } from "node:util";
import type { Pod } from "../../../kube/api/index.ts";

const run = promisify(execFile);
const SETGID = 0o2000;
/** What the folder of a volume has when all in it belongs to the group. */
const GIVEN = SETGID | 0o770;

/**
 * False: there are no such ids. The node of an ordinary user may have no other than root; its runtime refuses the containers, and says what to
 * do, but only once their volumes are made.
 */
export async function giveTo(path: string, owner: number, group: number): Promise<boolean> {
  try {
    await chown(path, owner, group);
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "EINVAL") return false;
    throw error;
  }
}

/** find refuses `-execdir` where a program could come from the folder itself. */
const absolutePath = (): string => (process.env["PATH"] ?? "").split(delimiter).filter(isAbsolute).join(delimiter);

/** Gives a volume that outlives the pod to the pod's group: all may be written by it, and new files belong to it. */
export async function giveToGroup(path: string, { spec }: Pod): Promise<void> {
  const { fsGroup, fsGroupChangePolicy } = spec.securityContext ?? {};
  if (fsGroup === undefined) return;
  const { uid, gid, mode } = await stat(path);
  if (fsGroupChangePolicy === "OnRootMismatch" && gid === fsGroup && (mode & GIVEN) === GIVEN) return;
  if (!(await giveTo(path, uid, fsGroup))) return;
  // Set again at the end: this process may be killed before it is through, and the next one has to go on.
  if (gid !== fsGroup) await chmod(path, mode & 0o7777 & ~SETGID);
  await run("chown", ["--recursive", "--no-dereference", `:${fsGroup}`, "--", path]);
  await run("chmod", ["--recursive", "g+rwX", "--", path]);
  // In the folder of each: another pod that uses the volume may replace a folder above by a link.
  await run("find", [path, "-depth", "-type", "d", "!", "-perm", "-g+s", "-execdir", "chmod", "g+s", "{}", "+"], {
    env: { ...process.env, PATH: absolutePath() },
  });
}
