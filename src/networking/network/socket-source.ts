import { type Child, signalChild, startChild, whyNotStarted } from "../../lib/host/programs/index.ts";
import type { AddressAndPort } from "./node-network.ts";

/**
 * Sockets belong to the network in which they were made, whichever process uses them later. So a small program inside of another network makes them, and
 * hands them over the channel that Node.js keeps to a child process, in the form in which Node.js itself sends handles. A process of Node.js inside
 * would take ten times the memory, and all bytes would pass through it.
 *
 * A request is a line: the kind of socket, address, port, 1 if it is transparent. Answers come in the order of the requests.
 */
const PROGRAM = String.raw`use strict;
use warnings;
use Errno;
use Socket qw(:DEFAULT SOCK_NONBLOCK);
my ($sendmsg) = @ARGV;
my $channel = $ENV{NODE_CHANNEL_FD};
open(my $requests, '<&=', $channel) or die "channel: $!\n";
open(my $answers, '>&=', $channel) or die "channel: $!\n";

sub hand_over {
  my ($type, $socket, $port) = @_;
  my $text = qq({"cmd":"NODE_HANDLE","type":"$type","dgramType":"udp4","msg":{"port":$port}}\n);
  my $part = pack('P Q', $text, length $text);
  my $rights = pack('Q l l l x4', 20, SOL_SOCKET, 1, fileno $socket);
  my $message = pack('Q L x4 P Q P Q L x4', 0, 0, $part, 1, $rights, length $rights, 0);
  syscall($sendmsg + 0, $channel + 0, $message, 0) > 0 or die "sendmsg: $!\n";
}
sub refuse {
  my ($call) = @_;
  my ($code) = grep { $!{$_} } keys %!;
  syswrite($answers, qq({"code":"$code","why":"$call: $!"}\n));
}
sub make {
  my ($kind, $address, $port, $transparent) = @_;
  # Node.js takes them as they are: one that waits for an answer would stop all else.
  socket(my $socket, PF_INET, ($kind eq 'udp' ? SOCK_DGRAM : SOCK_STREAM) | SOCK_NONBLOCK, 0) or return refuse('socket');
  return hand_over('net.Native', $socket, 0) if $kind eq 'connection';
  setsockopt($socket, SOL_SOCKET, SO_REUSEADDR, 1) if $kind eq 'tcp';
  !$transparent or setsockopt($socket, 0, 19, 1) or return refuse('transparent');
  bind($socket, pack_sockaddr_in($port, inet_aton($address))) or return refuse("bind $address:$port");
  my ($bound) = unpack_sockaddr_in(getsockname $socket);
  hand_over($kind eq 'udp' ? 'dgram.Socket' : 'net.Server', $socket, $bound);
}

my $text = '';
while (sysread($requests, $text, 4096, length $text)) {
  while ($text =~ s/^(.*)\n//) {
    my $line = $1;
    make($1, $2, $3, $4) if $line =~ /^"(\w+) ([\d.]+) (\d+) ([01])"$/;
  }
}
`;

/** The system call's number on machines of 64 bits. */
const SENDMSG: Readonly<Partial<Record<NodeJS.Architecture, number>>> = {
  x64: 46,
  arm64: 211,
  riscv64: 211,
  loong64: 211,
  ppc64: 341,
  s390x: 370,
};
const REQUESTS_MAX = 4_096;

export type SocketKind = "tcp" | "udp" | "connection";
interface Answer {
  readonly port?: number;
  readonly code?: string;
  readonly why?: string;
}
export interface MadeSocket {
  readonly port: number;
  /** For `tcp` a server of Node.js that listens, for `udp` a socket of Node.js, for a connection the bare handle. */
  readonly handle: unknown;
}
interface Request {
  resolve(made: MadeSocket): void;
  reject(error: Error): void;
}

interface Maker {
  readonly child: Child;
  /** In the order of their answers, which no other process gives. */
  readonly requests: Request[];
}

/** Makes sockets in another network. Its program starts with the first one. */
export class SocketSource {
  readonly #enter: readonly string[];
  #maker: Maker | undefined;

  /** Program and arguments that start another program in that network. */
  constructor(enter: readonly string[]) {
    this.#enter = enter;
  }
  async make(kind: SocketKind, { address, port }: AddressAndPort, isTransparent = false): Promise<MadeSocket> {
    const { child, requests } = this.#started();
    if (requests.length >= REQUESTS_MAX) throw new Error("too many connections begin at once");
    return new Promise((resolve, reject) => {
      requests.push({ resolve, reject });
      child.channel?.ref();
      // Without a process there is no channel; its `error` refuses the request.
      if (child.pid !== undefined) child.send(`${kind} ${address} ${port} ${isTransparent ? 1 : 0}`);
    });
  }
  close(): void {
    if (this.#maker !== undefined) signalChild(this.#maker.child, "SIGKILL");
  }

  #started(): Maker {
    if (this.#maker !== undefined) return this.#maker;
    const number = SENDMSG[process.arch];
    if (number === undefined) throw new Error(`nodes without root are not supported on ${process.arch}`);
    const [program = "", ...args] = [...this.#enter, "perl", "-e", PROGRAM, `${number}`];
    const child = startChild(program, args, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    const requests: Request[] = [];
    child.on("message", (answer: Answer, handle: unknown) => {
      const request = requests.shift();
      if (requests.length === 0) child.channel?.unref();
      if (answer.code === undefined) request?.resolve({ port: answer.port ?? 0, handle });
      else request?.reject(Object.assign(new Error(answer.why), { code: answer.code }));
    });
    const ended = (why: string): void => {
      if (this.#maker?.child === child) this.#maker = undefined;
      for (const { reject } of requests.splice(0)) reject(new Error(`sockets cannot be made in the node's network: ${why}`));
    };
    // Each request to a program that has just ended is an error of its own.
    child.on("error", (error) => ended(child.pid === undefined ? whyNotStarted(program, error) : error.message));
    child.once("exit", (code, signal) => ended(`perl ended with ${signal ?? code}`));
    // It waits for requests for as long as this process lives, and keeps it alive only while there is one.
    child.unref();
    child.channel?.unref();
    this.#maker = { child, requests };
    return this.#maker;
  }
}
