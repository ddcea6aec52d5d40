import { runProgram } from "../../lib/host/programs/index.ts";
import { fileName, ImageFormatError } from "./format/index.ts";

/** An extended attribute of a file that a layer made. */
export interface FileAttribute {
  readonly path: string;
  readonly name: string;
  readonly value: Uint8Array;
}

/** The numbers of lsetxattr: Node.js cannot call it, and the programs that can are rarely installed. */
const SET: Readonly<Record<string, number>> = { x64: 189, arm64: 6 };
/** EOPNOTSUPP: a file system without them, as containerd sees it. EPERM: names that only the machine's own root may set. */
const PROGRAM = String.raw`use strict;
use warnings;
my $set = shift;
while (my $line = <STDIN>) {
  my ($path, $name, $value) = map { pack('H*', $_) } split(/ /, $line =~ s/\n//r, -1);
  next if syscall($set + 0, $path, $name, $value, length($value), 0) == 0;
  next if $!{EOPNOTSUPP} || $!{EPERM} || $!{ENOENT};
  die "$path: $name: $!\n";
}
`;
/** An overlay reads its own: a layer could hide or show what lies below it. */
const OF_OVERLAYS = /^(trusted|user)\.overlay\./;
const ATTRIBUTES_MAX = 100_000;
const BYTES_MAX = 64 * 1024 ** 2;

/** Sets what archives say of files beyond owner, mode and times: capabilities, access control lists, labels. */
export class FileAttributes {
  readonly #lines: string[] = [];
  #bytes = 0;

  add({ path, name, value }: FileAttribute): void {
    if (OF_OVERLAYS.test(name)) return;
    const line = [Buffer.from(fileName(path)), Buffer.from(name), Buffer.from(value)].map((part) => part.toString("hex")).join(" ");
    this.#bytes += line.length;
    if (this.#lines.length >= ATTRIBUTES_MAX || this.#bytes > BYTES_MAX) throw new ImageFormatError("layer: too many attributes of files");
    this.#lines.push(line);
  }
  /** To be called when all owners are set: a change of the owner takes capabilities away. */
  async set(): Promise<void> {
    const call = SET[process.arch];
    if (this.#lines.length === 0 || call === undefined) return;
    await runProgram("perl", ["-e", PROGRAM, `${call}`], { input: `${this.#lines.join("\n")}\n` });
  }
}
