import { closeSync, existsSync, readdirSync, readlinkSync } from "node:fs";
import type { Child } from "../../lib/host/programs/index.ts";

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

const MASTERS_READY = { kind: "mastersReady" } as const;

export function reportMastersReady(child: Child): void {
  if (child.connected) child.send(MASTERS_READY, () => {});
}

/** Resolves at the parent's `reportMastersReady`, or when the parent has ended without it. */
export const untilMastersReady = (): Promise<void> =>
  new Promise((resolve) => {
    process.once("disconnect", resolve);
    process.on("message", ({ kind }: { readonly kind: string }) => kind === MASTERS_READY.kind && resolve());
  });

const DESCRIPTOR_TABLE = "/proc/self/fd";
const DATABASE_FILE = /\/((gen-\d+|trimast-lock-\w+)\/(LOCK|LOG(\.old)?|MANIFEST-\d+|\d+\.(log|ldb|dbtmp))|LOCK\.fcntl)( \(deleted\))?$/;

/**
 * LevelDB opens its files without O_CLOEXEC, so on Linux a master's child inherits them, and would keep them on the disk after their
 * deletion. Call this before opening a store. The files are recognized by their names, because a missing O_CLOEXEC proves nothing:
 * Node.js reads NODE_EXTRA_CA_CERTS that way on another thread, which would later close whatever has got its descriptor's number.
 */
export function closeStrayDescriptors(): void {
  if (!existsSync(DESCRIPTOR_TABLE)) return;
  for (const fd of readdirSync(DESCRIPTOR_TABLE).map(Number)) if (isDatabaseFile(fd)) closeSync(fd);
}

function isDatabaseFile(fd: number): boolean {
  try {
    return DATABASE_FILE.test(readlinkSync(`${DESCRIPTOR_TABLE}/${fd}`));
  } catch {
    // The listing includes its own descriptor, which is closed by now.
    return false;
  }
}
