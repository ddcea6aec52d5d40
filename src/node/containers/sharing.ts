import { readFileSync, realpathSync } from "node:fs";
import { CriError, type Mount } from "../cri/api/index.ts";
import type { MachineCheck } from "./machine-checks.ts";

const MOUNTS = "/proc/self/mountinfo";
const FIX = "mount --make-rshared /";

/** Where the mount with `path` is, and whether other namespaces learn of what is mounted below it. `mounts`: as /proc/PID/mountinfo has them. */
export function mountOf(path: string, mounts: string): { readonly point: string; readonly isShared: boolean } {
  let found = { point: "/", isShared: false };
  for (const line of mounts.split("\n")) {
    const [, , , , written = "", , ...rest] = line.split(" ");
    const point = written.replaceAll(/\\(\d{3})/g, (_, digits: string) => String.fromCharCode(Number.parseInt(digits, 8)));
    const isAbove = point !== "" && (path === point || path.startsWith(point === "/" ? "/" : `${point}/`));
    // Of several at one place the last one covers the others.
    if (isAbove && point.length >= found.point.length) {
      const tags = rest.slice(0, rest.indexOf("-"));
      found = { point, isShared: tags.some((tag) => tag.startsWith("shared:")) };
    }
  }
  return found;
}

/** What a driver of volumes mounts in its container would be seen by no other pod, which would write to the machine's disk instead. */
export function refuseUnshared({ propagation, hostPath }: Mount, mounts = readFileSync(MOUNTS, "utf8")): void {
  if (propagation !== "bidirectional") return;
  const { point, isShared } = mountOf(realpathSync(hostPath), mounts);
  if (!isShared)
    throw new CriError("unknown", `path "${hostPath}" is mounted on "${point}" but it is not a shared mount: ${FIX} makes it one`);
}

export const checkSharing = (mounts = readFileSync(MOUNTS, "utf8")): readonly MachineCheck[] =>
  mountOf("/", mounts).isShared
    ? []
    : [{ level: "limited", text: "mounts of containers stay in them: drivers of volumes that run in pods do not work", fix: FIX }];
