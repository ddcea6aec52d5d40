/** Debian's packages of the programs that are not named as their package. */
const PACKAGES: Readonly<Record<string, string>> = {
  blkid: "util-linux",
  btrfs: "btrfs-progs",
  ip: "iproute2",
  "mkfs.btrfs": "btrfs-progs",
  "mkfs.ext3": "e2fsprogs",
  "mkfs.ext4": "e2fsprogs",
  "mkfs.xfs": "xfsprogs",
  mount: "util-linux",
  nft: "nftables",
  nsenter: "util-linux",
  perl: "perl-base",
  resize2fs: "e2fsprogs",
  umount: "util-linux",
  unshare: "util-linux",
  xfs_growfs: "xfsprogs",
};

/** The package that has a program; the program may be a path. */
export function packageOf(program: string): string {
  const name = program.slice(program.lastIndexOf("/") + 1);
  return PACKAGES[name] ?? name;
}
export function notInstalled(...programs: readonly string[]): string {
  const packages = [...new Set(programs.map(packageOf))].join(" ");
  const missing = `${programs.join(", ")} ${programs.length === 1 ? "is" : "are"} not installed`;
  return process.platform === "linux" ? `${missing}: apt-get install ${packages}` : `${missing}, or not on the PATH`;
}
