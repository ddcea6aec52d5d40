import { existsSync, readFileSync } from "node:fs";
import { findProgram, notInstalled } from "../../lib/host/programs/index.ts";
import { CriError } from "../cri/api/index.ts";

export async function requireProgram(name: string): Promise<string> {
  const path = findProgram(name);
  if (path === undefined) throw new CriError("unavailable", notInstalled(name));
  return path;
}

/** Names all that are missing: told one at a time, each would cost a start. */
export function requireAll(names: readonly string[]): void {
  const missing = names.filter((name) => findProgram(name) === undefined);
  if (missing.length > 0) throw new CriError("unavailable", notInstalled(...missing));
}
/** What containers need beside the runtime program, which is runc unless crun is there. */
export const neededPrograms = (): readonly string[] => [...(findProgram("crun") === undefined ? ["runc"] : []), "conmon", "ip", "mount"];

/** crun is faster and takes less memory, but works only where one version of cgroups has all controllers. */
export async function chooseProgram(): Promise<string> {
  const crun = hasMixedCgroups() ? undefined : findProgram("crun");
  return crun ?? requireProgram("runc");
}

function hasMixedCgroups(): boolean {
  const controllers = "/sys/fs/cgroup/unified/cgroup.controllers";
  return existsSync(controllers) && readFileSync(controllers, "utf8").trim() !== "";
}
