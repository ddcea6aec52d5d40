import { closeSync, existsSync, fstatSync, readdirSync, readFileSync } from "node:fs";
import type { Child } from "../../lib/host/programs/index.js";

const RECORDED = { kind: "recorded" } as const;

/** Tells a child that cluster.json names it, so that it may outlive this process. */
export function confirmRecord(child: Child): void {
  if (child.connected) child.send(RECORDED, () => {});
}

/** Makes this process exit if its parent ends before `confirmRecord`, because `down` could never find it. */
export function exitUnlessRecorded(): void {
  const exit = (): never => process.exit(1);
  if (!process.connected) exit();
  process.on("disconnect", exit);
  process.on("message", ({ kind }: { readonly kind: string }) => {
    if (kind === RECORDED.kind) process.off("disconnect", exit);
  });
}

const DESCRIPTOR_TABLE = "/proc/self/fdinfo";
const O_CLOEXEC = 0o2000000;
/** Node.js sets O_CLOEXEC on all lower descriptors at its start. They include those that are passed on purpose. */
const STRAY_DESCRIPTOR_MIN = 16;

/**
 * LevelDB opens its files without O_CLOEXEC, so on Linux a master's child inherits them, and would keep them on the disk after their
 * deletion. Call this before opening a store. Node.js sets that flag on everything that it opens itself.
 */
export function closeStrayDescriptors(): void {
  if (!existsSync(DESCRIPTOR_TABLE)) return;
  for (const fd of readdirSync(DESCRIPTOR_TABLE).map(Number)) if (fd >= STRAY_DESCRIPTOR_MIN && isInherited(fd)) closeSync(fd);
}

function isInherited(fd: number): boolean {
  try {
    const info = readFileSync(`${DESCRIPTOR_TABLE}/${fd}`, "latin1");
    const flags = /^flags:\t(\d+)$/m.exec(info)?.[1];
    // Only files count, because a sandbox that imitates /proc may omit the flag from the event loop's own descriptors.
    return flags !== undefined && (Number.parseInt(flags, 8) & O_CLOEXEC) === 0 && fstatSync(fd).isFile();
  } catch {
    // The listing includes its own descriptor, which is closed by now.
    return false;
  }
}
