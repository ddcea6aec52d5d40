import { type PipedChild, startProgram } from "../../lib/host/programs/index.ts";
import { CriError } from "../cri/api/index.ts";
import { requireProgram } from "./programs.ts";

/**
 * Two things that Node.js cannot do: speak to a socket of packets, and connect inside of a pod's network. Perl can, and Debian's own tools need it, so it
 * is on every machine that has dpkg. The program runs only while it is used.
 *
 * - port NUMBER: connects to a port of this network's loopback. `+` on stderr says that the connection stands.
 * - attach SOCKET INPUT: conmon's socket, whose packets begin with the number of the output; INPUT is 0 for none, 1 if output goes on after its end, and 2
 *   if its end is that of the session.
 */
const BRIDGE = String.raw`use strict;
use warnings;
use POSIX ();
use Socket;

$SIG{PIPE} = 'IGNORE';
my ($mode, @rest) = @ARGV;

sub put {
  my ($to, $bytes) = @_;
  for (my $at = 0; $at < length $bytes;) {
    my $count = syswrite($to, $bytes, length($bytes) - $at, $at);
    return 0 unless defined $count;
    $at += $count;
  }
  return 1;
}
sub copy {
  my ($from, $to) = @_;
  my $bytes;
  while (sysread($from, $bytes, 16384)) { put($to, $bytes) or last }
}
# Each direction has a process of its own: one that is blocked must not block the other.
sub beside {
  my ($work) = @_;
  my $pid = fork() // die "fork: $!\n";
  return $pid if $pid;
  $work->();
  POSIX::_exit(0);
}
sub connected { put(*STDERR, "+") }

if ($mode eq 'port') {
  my ($port) = @rest;
  socket(my $link, PF_INET, SOCK_STREAM, 0) or die "socket: $!\n";
  if (!connect($link, pack_sockaddr_in($port, INADDR_LOOPBACK))) {
    my $why = $!;
    socket($link, PF_INET6, SOCK_STREAM, 0) && connect($link, Socket::pack_sockaddr_in6($port, Socket::IN6ADDR_LOOPBACK()))
      or die "connect to port $port: $why\n";
  }
  connected();
  my $writer = beside(sub { copy(*STDIN, $link); shutdown($link, 1) });
  copy($link, *STDOUT);
  kill 'KILL', $writer;
} elsif ($mode eq 'attach') {
  socket(my $link, PF_UNIX, SOCK_SEQPACKET, 0) or die "socket: $!\n";
  connect($link, pack_sockaddr_un($rest[0])) or die "connect: $!\n";
  connected();
  # The end of this input would be the end of the container's.
  my $writer = $rest[1] ? beside(sub { copy(*STDIN, $link); shutdown($link, $rest[1] == 2 ? SHUT_RDWR : SHUT_WR) }) : 0;
  my $packet;
  while (sysread($link, $packet, 65536)) {
    put(ord($packet) == 3 ? *STDERR : *STDOUT, substr($packet, 1)) or last;
  }
  kill 'KILL', $writer if $writer;
}
`;

export type BridgeMode = "port" | "attach";

/** Starts the program; its standard streams are those of the other end. */
export async function startBridge(
  mode: BridgeMode,
  args: readonly string[],
  options: { readonly cwd?: string /** Program and arguments that start it elsewhere. */; readonly enter?: readonly string[] } = {},
): Promise<PipedChild> {
  const perl = await requireProgram("perl");
  const [program = perl, ...first] = [...(options.enter ?? []), perl];
  const cwd = options.cwd === undefined ? {} : { cwd: options.cwd };
  return startProgram(program, [...first, "-e", BRIDGE, mode, ...args], { ...cwd, stdio: "pipe" });
}

/** Resolves when the other end is there; rejects with what the program says if it is not. */
export function connected(bridge: PipedChild): Promise<void> {
  return new Promise((resolve, reject) => {
    let text = "";
    const listen = (part: Buffer): void => {
      text += part.toString();
      if (!text.startsWith("+")) return;
      bridge.stderr.off("data", listen);
      bridge.stderr.pause();
      const rest = Buffer.from(text.slice(1));
      if (rest.length > 0) bridge.stderr.unshift(rest);
      resolve();
    };
    bridge.stderr.on("data", listen);
    bridge.once("error", (error) => reject(new CriError("unknown", error.message, { cause: error })));
    bridge.once("close", () => reject(new CriError("unknown", text.trim() || "the connection ended at once")));
  });
}
