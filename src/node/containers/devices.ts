import { type Dirent, readdirSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Device } from "../cri/api/index.ts";
import type { OciDevice } from "./oci/index.ts";

/** Directories of /dev that every container has for itself, or that hold no devices. */
const OWN_DIRECTORIES = new Set(["pts", "shm", "fd", "mqueue", "console", ".lxc", ".lxd-mounts", ".udev"]);
const DEVICES_MAX = 10_000;

/** A device, or all below a directory of them. */
export function toDevice({ hostPath, containerPath }: Device): readonly OciDevice[] {
  const stat = statSync(hostPath);
  if (stat.isDirectory())
    return devicesBelow(hostPath).map((device) => ({ ...device, path: device.path.replace(hostPath, containerPath) }));
  const device = readDevice(hostPath);
  return device === undefined ? [] : [{ ...device, path: containerPath }];
}
/** For privileged containers. */
export const machineDevices = (): readonly OciDevice[] => devicesBelow("/dev");

function devicesBelow(directory: string): readonly OciDevice[] {
  const devices: OciDevice[] = [];
  const ahead = [directory];
  for (let next = ahead.pop(); next !== undefined && devices.length < DEVICES_MAX; next = ahead.pop()) {
    for (const entry of entriesOf(next)) {
      const path = join(next, entry.name);
      if (OWN_DIRECTORIES.has(entry.name)) continue;
      if (entry.isDirectory()) ahead.push(path);
      const device = entry.isCharacterDevice() || entry.isBlockDevice() ? readDevice(path) : undefined;
      if (device !== undefined) devices.push(device);
    }
  }
  return devices;
}
function entriesOf(directory: string): readonly Dirent[] {
  try {
    return readdirSync(directory, { withFileTypes: true });
  } catch {
    return [];
  }
}

export function readDevice(path: string): OciDevice | undefined {
  const stat = statSync(path, { throwIfNoEntry: false });
  if (stat === undefined || !(stat.isCharacterDevice() || stat.isBlockDevice())) return undefined;
  const { rdev, mode, uid, gid } = stat;
  return { path, type: stat.isBlockDevice() ? "b" : "c", ...splitNumber(rdev), fileMode: mode & 0o777, uid, gid };
}
/** As makedev(3) joins them: 12 bits of the major number lie between two parts of the minor one. */
const splitNumber = (rdev: number): { readonly major: number; readonly minor: number } => ({
  major: (rdev >>> 8) & 0xfff,
  minor: (rdev & 0xff) | ((rdev >>> 12) & 0xfff00),
});
