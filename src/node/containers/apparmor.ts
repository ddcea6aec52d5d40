import { existsSync, readFileSync } from "node:fs";
import { findProgram, runProgram } from "../../lib/host/programs/index.ts";
import type { MachineCheck } from "./machine-checks.ts";

/** Containers that name no profile are held by this one, as those of containerd are by its own. */
const NAME = "trimast-default";
const PARSER = "apparmor_parser";
/** Where distributions keep what profiles include. */
const LIBRARY = "/etc/apparmor.d";

const readText = (path: string): string => (existsSync(path) ? readFileSync(path, "utf8") : "");
const isEnabled = (): boolean => readText("/sys/module/apparmor/parameters/enabled").startsWith("Y");

/**
 * What a container may do beyond its capabilities: everything with files, but nothing that changes the machine through /proc and /sys, no mounts, and no
 * signals or traces to processes outside. Newer versions of AppArmor would refuse more by themselves, so the rules are read as those of 3.0.
 */
const profileText = (has: (path: string) => boolean): string => `${has("abi/3.0") ? "abi <abi/3.0>," : ""}
${has("tunables/global") ? "#include <tunables/global>" : ""}
profile ${NAME} flags=(attach_disconnected,mediate_deleted) {
  ${has("tunables/global") && has("abstractions/base") ? "#include <abstractions/base>" : ""}
  network,
  capability,
  file,
  umount,
  signal (send,receive) peer=${NAME},
  signal (receive) peer=unconfined,
  signal (receive) peer=runc,
  signal (receive) peer=crun,
  ptrace (trace,tracedby,read,readby) peer=${NAME},
  deny mount,

  deny /proc/* w,
  deny /proc/{acpi,asound,bus,driver,fs,irq,scsi,tty}/** w,
  deny /proc/sys/{abi,debug,dev,fs,net,user,vm}/** w,
  deny /proc/sys/kernel/{[^s],s[^h],sh[^m]}** w,
  deny /proc/{kcore,sysrq-trigger} rwklx,

  deny /sys/{block,bus,class,dev,devices,firmware,hypervisor,kernel,module,power}/** wkl,
  deny /sys/fs/[^c]** wkl,
  deny /sys/{firmware,devices/virtual/powercap,kernel/security}/** rwklx,
}
`;

/** The name of the default profile, which the kernel has then. undefined: none can be loaded here. */
export async function loadDefaultProfile(): Promise<string | undefined> {
  if (!isEnabled() || findProgram(PARSER) === undefined) return undefined;
  const input = profileText((path) => existsSync(`${LIBRARY}/${path}`));
  // In a container around this process the kernel refuses it, and that one's profile holds.
  return runProgram(PARSER, ["--skip-cache", "--replace"], { input }).then(
    () => NAME,
    () => undefined,
  );
}

export const checkProfiles = (has: (program: string) => boolean, isOn = isEnabled): readonly MachineCheck[] => {
  if (!isOn()) return [];
  return has(PARSER)
    ? [{ level: "ok", text: "AppArmor" }]
    : [{ level: "limited", text: `${PARSER} missing: AppArmor does not hold containers`, fix: "apt-get install apparmor" }];
};
