import { basename } from "node:path";

/** Debian's packages of the programs that Trimast runs. */
const PACKAGES: Readonly<Record<string, string>> = {
  blkid: "util-linux",
  btrfs: "btrfs-progs",
  conmon: "conmon",
  crun: "crun",
  ip: "iproute2",
  journalctl: "systemd",
  "mkfs.btrfs": "btrfs-progs",
  "mkfs.ext3": "e2fsprogs",
  "mkfs.ext4": "e2fsprogs",
  "mkfs.xfs": "xfsprogs",
  mount: "util-linux",
  nft: "nftables",
  nsenter: "util-linux",
  perl: "perl-base",
  resize2fs: "e2fsprogs",
  runc: "runc",
  slirp4netns: "slirp4netns",
  tar: "tar",
  umount: "util-linux",
  unshare: "util-linux",
  xfs_growfs: "xfsprogs",
};

/** The package that has a program; the program may be a path. */
export function packageOf(program: string): string {
  const name = program.slice(program.lastIndexOf("/") + 1);
  return PACKAGES[name] ?? name;
}

/** Only Trimast's own dependencies get advice to install them, because a user's command may be misspelt or belong to no package. */
export function notFound(program: string): string {
  if (Object.hasOwn(PACKAGES, basename(program))) return notInstalled(program);
  return basename(program) === program ? `${program} is not on the PATH` : `${program} or its interpreter does not exist`;
}

export function notInstalled(...programs: readonly string[]): string {
  const packages = [...new Set(programs.map(packageOf))].join(" ");
  const missing = `${programs.join(", ")} ${programs.length === 1 ? "is" : "are"} not installed`;
  return process.platform === "linux" ? `${missing}: apt-get install ${packages}` : `${missing}, or not on the PATH`;
}
