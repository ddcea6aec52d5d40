import type { Ip } from "../../lib/base/ip/index.ts";
import { startProgram } from "../../lib/host/programs/index.ts";

// A master that stops keeps the virtual IP until its requests have finished, because their connections would not survive the move. Its
// kernel would refuse new connections meanwhile, which fails their requests. If their first packet is dropped instead, the client's
// kernel sends it again after a second, and reaches the next holder. Node.js cannot attach a socket filter, so a Perl helper does.

/**
 * Descriptor 3 is the listening socket, and the argument is the virtual IP in hexadecimal. The helper prints one byte once the filter is
 * attached, and keeps the socket open until its input ends. Sources: socket(7) on SO_ATTACH_FILTER, and RFC 9293 section 3.1.
 */
const PERL_HELPER = String.raw`use strict;
use warnings;
use Socket qw(AF_INET SOL_SOCKET SO_ACCEPTCONN sockaddr_family unpack_sockaddr_in unpack_sockaddr_in6);
my ($SO_ATTACH_FILTER, $LOAD_BYTE, $AND, $JUMP_IF_EQUAL, $RETURN) = (26, 0x30, 0x54, 0x15, 0x06);
my ($TCP_FLAGS_OFFSET, $SYN, $ACK) = (13, 0x02, 0x10);
$0 = 'trimast front handover';
$SIG{$_} = 'IGNORE' for qw(INT TERM HUP PIPE);
open(my $socket, '+<&=', 3) or exit 1;
# The API thread may have closed the socket, and its number may belong to another one by now.
my $name = getsockname($socket) or exit 1;
my (undef, $ip) = sockaddr_family($name) == AF_INET ? unpack_sockaddr_in($name) : unpack_sockaddr_in6($name);
exit 1 unless $ip eq pack('H*', $ARGV[0]) && unpack('i', getsockopt($socket, SOL_SOCKET, SO_ACCEPTCONN));
my $filter = pack('(S C C L)5', $LOAD_BYTE, 0, 0, $TCP_FLAGS_OFFSET, $AND, 0, 0, $SYN | $ACK, $JUMP_IF_EQUAL, 0, 1, $SYN,
  $RETURN, 0, 0, 0, $RETURN, 0, 0, 0xffffffff);
setsockopt($socket, SOL_SOCKET, $SO_ATTACH_FILTER, pack('S x![P] P', 5, $filter)) or exit 1;
syswrite(STDOUT, "\n");
1 while <STDIN>;
`;

export interface ConnectionHold {
  release(): void;
}

/** Makes new connections to a listening socket wait, even after this process has closed it. Connections that are open go on. */
export async function holdNewConnections(listeningFd: number, ip: Ip): Promise<ConnectionHold> {
  const args = ["-e", PERL_HELPER, Buffer.from(ip.bytes).toString("hex")];
  const { stdin, stdout } = await startProgram("perl", args, { stdio: ["pipe", "pipe", "ignore", listeningFd] });
  // A write error only means that the helper has exited.
  stdin?.on("error", () => {});
  await new Promise((resolve, reject) =>
    stdout?.once("data", resolve).once("close", () => reject(new Error("the filter could not be attached to the socket"))),
  );
  return { release: () => void stdin?.end() };
}
