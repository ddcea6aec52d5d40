import { readdir, readFile, statfs } from "node:fs/promises";
import { arch, cpus, hostname, type NetworkInterfaceInfo, networkInterfaces, release, totalmem } from "node:os";
import { formatQuantity, quantityOf } from "../../../kube/meta/index.ts";

/** What a node tells about its machine. */
export interface Machine {
  readonly hostname: string;
  readonly cpus: number;
  readonly memoryBytes: number;
  readonly diskBytes: number;
  readonly machineId: string;
  readonly systemUuid: string;
  readonly bootId: string;
  readonly kernel: string;
  readonly osImage: string;
  readonly hasAppArmor: boolean;
  readonly isInUserNamespace: boolean;
  /** Huge pages that the kernel keeps apart, by size: `2Mi`. */
  readonly hugePages: Readonly<Record<string, number>>;
  /** In Go's words, which labels use. */
  readonly architecture: string;
}

const ARCHITECTURES: Readonly<Record<string, string>> = { x64: "amd64", ia32: "386" };
const textOf = async (path: string): Promise<string> => (await readFile(path, "utf8").catch(() => "")).trim();

/** `root`: a folder on the disk that pods write to. */
export async function readMachine(root: string): Promise<Machine> {
  const disk = await statfs(root);
  const os = await textOf("/etc/os-release");
  return {
    hostname: hostname().toLowerCase(),
    cpus: cpus().length,
    memoryBytes: totalmem(),
    diskBytes: disk.blocks * disk.bsize,
    machineId: await textOf("/etc/machine-id"),
    systemUuid: await textOf("/sys/class/dmi/id/product_uuid"),
    bootId: await textOf("/proc/sys/kernel/random/boot_id"),
    kernel: release(),
    osImage: /^PRETTY_NAME="?([^"\n]*)/m.exec(os)?.[1] ?? "Linux",
    hasAppArmor: (await textOf("/sys/module/apparmor/parameters/enabled")).startsWith("Y"),
    isInUserNamespace: isUserNamespace(await readFile("/proc/self/uid_map", "utf8").catch(() => undefined)),
    hugePages: await readHugePages(),
    architecture: ARCHITECTURES[arch()] ?? arch(),
  };
}

/** Only the initial namespace maps every ID to itself, and a kernel without user namespaces has no such file: user_namespaces(7). */
export const isUserNamespace = (uidMap: string | undefined): boolean =>
  uidMap !== undefined && uidMap.trim().split(/\s+/).join(" ") !== "0 0 4294967295";

/** Their bytes by size. Source: the kernel's Documentation/admin-guide/mm/hugetlbpage.rst. */
export async function readHugePages(root = "/sys/kernel/mm/hugepages"): Promise<Machine["hugePages"]> {
  const sizes = (await readdir(root).catch(() => [])).flatMap((name) => /^hugepages-(\d+)kB$/.exec(name)?.[1] ?? []);
  const counted = sizes.map(async (size) => {
    const pages = Number(await textOf(`${root}/hugepages-${size}kB/nr_hugepages`));
    return [formatQuantity(quantityOf(BigInt(size) * 1_024n, 0, "BinarySI")), pages * Number(size) * 1_024] as const;
  });
  return Object.fromEntries(await Promise.all(counted));
}

/** Links to pods have addresses too, also from before this process began. */
const POD_LINKS = "tri";
const ownAddresses = (): readonly NetworkInterfaceInfo[] =>
  Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) => (name.startsWith(POD_LINKS) ? [] : addresses));

/** The first address of IPv6 beyond the link; undefined: it has none. */
export function secondMachineAddress(): string | undefined {
  const all = ownAddresses().filter(({ family, internal, scopeid }) => family === "IPv6" && !internal && !scopeid);
  // Linux lists the newest address first, and a /128 may be a virtual address that moves between machines.
  return (all.find(({ cidr }) => !cidr?.endsWith("/128")) ?? all[0])?.address;
}

/** The first address that other machines can reach; the loopback's on a machine without a network. */
export const machineAddress = (): string =>
  ownAddresses().find(({ family, internal }) => family === "IPv4" && !internal)?.address ?? "127.0.0.1";
