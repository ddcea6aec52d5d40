import { runProgram } from "../../lib/host/programs/index.ts";

/** Files and directories that are mounted a second time. */
export interface MappedMount {
  readonly from: string;
  /** Exists, and is of the same kind. */
  readonly to: string;
}

/**
 * Neither Node.js nor older versions of mount(8) can map ids. The numbers are those of open_tree, mount_setattr and move_mount, the same on all
 * architectures but Alpha.
 */
const PROGRAM = String.raw`use strict;
use warnings;
my ($namespace, @paths) = @ARGV;
my ($RECURSIVE, $EMPTY_PATH, $CLONE, $CLOEXEC, $IDMAP) = (0x8000, 0x1000, 1, 02000000, 0x100000);
open(my $users, '<', $namespace) or die "$namespace: $!\n";
while (my ($from, $to) = splice(@paths, 0, 2)) {
  my $none = "";
  my $tree = syscall(428, -100, $from, $CLONE | $CLOEXEC | $RECURSIVE);
  die "$from: $!\n" if $tree < 0;
  my $attributes = pack('Q4', $IDMAP, 0, 0, fileno($users));
  syscall(442, $tree, $none, $EMPTY_PATH | $RECURSIVE, $attributes, 32) == 0
    or die "$from: its file system cannot map ids for a user namespace ($!)\n";
  syscall(429, $tree, $none, -100, $to, 4) == 0 or die "$to: $!\n";
}
`;

/** Mounts each so that its owners are seen through a user namespace: what belongs to root belongs to the namespace's root there. */
export async function mountIdMapped(namespace: string, mounts: readonly MappedMount[]): Promise<void> {
  if (mounts.length > 0) await runProgram("perl", ["-e", PROGRAM, namespace, ...mounts.flatMap(({ from, to }) => [from, to])]);
}
