import type { SecurityContext } from "../../cri/api/index.ts";

/** What a container has unless it says otherwise, as with containerd and Docker. */
const DEFAULT =
  "AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE NET_RAW SETFCAP SETGID SETPCAP SETUID SYS_CHROOT".split(" ");
/** By their numbers in the kernel. */
export const CAPABILITIES: readonly string[] = (
  "CHOWN DAC_OVERRIDE DAC_READ_SEARCH FOWNER FSETID KILL SETGID SETUID SETPCAP LINUX_IMMUTABLE NET_BIND_SERVICE NET_BROADCAST NET_ADMIN NET_RAW " +
  "IPC_LOCK IPC_OWNER SYS_MODULE SYS_RAWIO SYS_CHROOT SYS_PTRACE SYS_PACCT SYS_ADMIN SYS_BOOT SYS_NICE SYS_RESOURCE SYS_TIME SYS_TTY_CONFIG MKNOD " +
  "LEASE AUDIT_WRITE AUDIT_CONTROL SETFCAP MAC_OVERRIDE MAC_ADMIN SYSLOG WAKE_ALARM BLOCK_SUSPEND AUDIT_READ PERFMON BPF CHECKPOINT_RESTORE"
).split(" ");
const ALL = "ALL";

/** The names of a set as /proc writes it, in hexadecimal digits. */
export function capabilityNames(set: string): readonly string[] {
  const bits = BigInt(`0x${set}`);
  return CAPABILITIES.filter((_, number) => (bits >> BigInt(number)) % 2n === 1n);
}

/** The runtime program would only say "operation not permitted". */
export class MissingCapabilityError extends Error {
  override readonly name = "MissingCapabilityError";
}

type Wishes = Pick<SecurityContext, "privileged" | "addCapabilities" | "dropCapabilities">;

/** With the prefix `CAP_`, sorted; `possible` are those that this machine gives at all. What is dropped by name stays dropped, and what is added survives `drop: ["ALL"]`. */
export function capabilitiesOf({ privileged, addCapabilities, dropCapabilities }: Wishes, possible: readonly string[]): readonly string[] {
  const add = addCapabilities.map(shortName);
  const drop = dropCapabilities.map(shortName);
  if (privileged) return possible.map(fullName).sort();
  const missing = add.find((name) => CAPABILITIES.includes(name) && !possible.includes(name) && !drop.includes(name));
  if (missing !== undefined)
    throw new MissingCapabilityError(`capability ${missing} cannot be added: this machine, or a container around it, does not have it`);
  // Those that a container did not ask for are no reason to refuse it.
  const base = add.includes(ALL) ? possible : drop.includes(ALL) ? [] : DEFAULT.filter((name) => possible.includes(name));
  const names = new Set([...base, ...add]);
  for (const name of [...drop, ALL]) names.delete(name);
  return [...names].map(fullName).sort();
}

const shortName = (name: string): string => name.toUpperCase().replace(/^CAP_/, "");
const fullName = (name: string): string => `CAP_${name}`;
