import { existsSync, readFileSync } from "node:fs";
import { release } from "node:os";
import type { MachineCheck } from "./machine-checks.ts";

/** Whether root can mount folders of other machines here. */
export function checkNfs(has: (program: string) => boolean, isInKernel = kernelHasNfs): MachineCheck {
  if (!isInKernel()) return { level: "limited", text: "the kernel has no NFS: such volumes do not work" };
  return has("mount.nfs")
    ? { level: "ok", text: "NFS" }
    : { level: "limited", text: "mount.nfs missing: NFS volumes do not work", fix: "apt-get install nfs-common" };
}

/** In use already, built in, or a module that `mount` loads. */
function kernelHasNfs(): boolean {
  const modules = `/lib/modules/${release()}`;
  const lists = ["/proc/filesystems", `${modules}/modules.builtin`, `${modules}/modules.dep`].filter((path) => existsSync(path));
  return lists.some((path) => /(?:\t|\/)nfs(?:\.ko\S*)?:?(?:\s|$)/m.test(readFileSync(path, "utf8")));
}
