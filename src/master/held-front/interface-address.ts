import { createInterface } from "node:readline";
import type { Ip } from "../../lib/base/ip/index.ts";
import { hasEnded, type PipedChild, signalChild, startProgram } from "../../lib/host/programs/index.ts";
import type { NetworkInterface } from "./check.ts";

// This module adds the cluster's virtual IP to a network interface, removes it, and announces it to the subnet. Node.js
// has no netlink or raw sockets, so a small Perl helper process makes the system calls.

/**
 * The helper's argument is the IP address in hexadecimal. Each request is a line with a verb ("assign", "announce" or "remove"), the
 * interface, its MAC address and a lifetime in seconds, such as "assign eth0 0242ac110002 5". The response is an empty line or an error
 * message. The helper removes the address when its parent exits. It also removes it when the lifetime expires, because the kernel's
 * timer may be a second late.
 * Sources: rtnetlink(7), packet(7), RFC 5227 section 2.3 (ARP announcement), RFC 4861 section 7.2.6 (unsolicited advertisement).
 */
const PERL_HELPER = String.raw`use strict;
use warnings;
use Errno qw(EADDRNOTAVAIL ENODEV);
use Socket qw(AF_INET AF_INET6 SOCK_RAW SOCK_DGRAM);
my ($AF_NETLINK, $AF_PACKET, $RTM_NEWADDR, $RTM_DELADDR, $SIOCGIFINDEX) = (16, 17, 20, 21, 0x8933);
my ($REQUEST_WITH_ACK, $CREATE_OR_REPLACE, $IFA_LOCAL, $IFA_CACHEINFO, $IFA_F_NODAD) = (0x5, 0x500, 2, 6, 2);
my ($ETH_P_ARP, $ICMPV6, $IPPROTO_IPV6, $IPV6_MULTICAST_HOPS) = (0x806, 58, 41, 18);
my $ip = pack('H*', $ARGV[0]);
my $is_v6 = length $ip == 16;
# The index of the interface to which the address is currently assigned.
my $assigned_index;
# The process title that ps shows. The CLI and the logs call the virtual IP the front address.
$0 = 'trimast front address';
$| = 1;
$SIG{$_} = 'IGNORE' for qw(INT TERM HUP PIPE);
socket(my $netlink, $AF_NETLINK, SOCK_RAW, 0) or die "netlink: $!\n";

sub index_of {
  my $request = pack('Z16 x24', $_[0]);
  ioctl($netlink, $SIOCGIFINDEX, $request) or die "$!\n";
  return unpack('x16 i', $request);
}
sub attribute { pack('S S', 4 + length $_[1], $_[0]) . $_[1] }
# Sends a netlink request (nlmsghdr, ifaddrmsg, attributes). Returns the errno of the response, or 0, and also stores it in $!.
sub change_address {
  my ($type, $flags, $index, $extra_attributes) = @_;
  # struct ifaddrmsg: family, prefix length, flags, scope, interface index.
  my $body = pack('C4 L', $is_v6 ? AF_INET6 : AF_INET, 8 * length $ip, $is_v6 ? $IFA_F_NODAD : 0, 0, $index) . attribute($IFA_LOCAL, $ip)
    . $extra_attributes;
  syswrite($netlink, pack('L S S x8', 16 + length $body, $type, $REQUEST_WITH_ACK | $flags) . $body) or die "$!\n";
  sysread($netlink, my $answer, 4096) or die "$!\n";
  return $! = -unpack('x16 l', $answer);
}
sub remove {
  my $errno = change_address($RTM_DELADDR, 0, $_[0], '');
  die "$!\n" if $errno != 0 && $errno != EADDRNOTAVAIL && $errno != ENODEV;
}
sub remove_assigned { remove($assigned_index) if defined $assigned_index; undef $assigned_index }
sub assign {
  my ($index, $seconds) = @_;
  remove_assigned() if defined $assigned_index && $assigned_index != $index;
  # struct ifa_cacheinfo begins with the preferred lifetime and the valid lifetime.
  change_address($RTM_NEWADDR, $CREATE_OR_REPLACE, $index, attribute($IFA_CACHEINFO, pack('L L x8', 0, $seconds))) == 0 or die "$!\n";
  $assigned_index = $index;
}
sub announce {
  my ($index, $mac) = @_;
  if ($is_v6) {
    socket(my $socket, AF_INET6, SOCK_RAW, $ICMPV6) or die "$!\n";
    setsockopt($socket, $IPPROTO_IPV6, $IPV6_MULTICAST_HOPS, 255) or die "$!\n";
    # struct sockaddr_in6 for the multicast address ff02::1 on this interface.
    my $all_nodes = pack('S x6 n x12 n L', AF_INET6, 0xff02, 1, $index);
    # A Neighbor Advertisement (type 136) with the Override flag (0x20) and a target link-layer address option (type 2, length 1).
    send($socket, pack('C x3 C x3 a16 C C a6', 136, 0x20, $ip, 2, 1, $mac), 0, $all_nodes) or die "$!\n";
  } else {
    socket(my $socket, $AF_PACKET, SOCK_DGRAM, 0) or die "$!\n";
    # struct sockaddr_ll for the MAC address ff:ff:ff:ff:ff:ff on this interface.
    my $broadcast = pack('S n i x3 C a8', $AF_PACKET, $ETH_P_ARP, $index, 6, "\xff" x 6);
    # An ARP request for Ethernet and IPv4, in which the virtual IP is both the sender and the target.
    send($socket, pack('n n C C n a6 a4 x6 a4', 1, 0x800, 6, 4, 1, $mac, $ip, $ip), 0, $broadcast) or die "$!\n";
  }
}

$SIG{ALRM} = sub { local ($@, $!); eval { remove_assigned() } };
while (my $line = <STDIN>) {
  my ($verb, $link, $mac, $seconds) = split(' ', $line);
  eval {
    if ($verb eq 'announce') { announce(index_of($link), pack('H*', $mac)) }
    elsif ($verb eq 'assign') { alarm $seconds; assign(index_of($link), $seconds) }
    else { alarm 0; defined $assigned_index ? remove_assigned() : remove(index_of($link)) }
  };
  print $@ || "\n";
}
# The parent has exited or closed the pipe. If it was killed, the kernel is closing its TCP connections, and needs the address to
# notify the clients. Wait 0.1 seconds for that.
select(undef, undef, undef, 0.1) if defined $assigned_index;
remove_assigned();
`;

/** The helper normally responds within a millisecond. After this timeout it is killed, and the next call starts a new one. */
const RESPONSE_TIMEOUT_MS = 5_000;

interface Helper {
  readonly child: PipedChild;
  readonly responses: AsyncIterator<string>;
}

/** Manages one IP address on a network interface of this machine. Calls must not overlap. */
export class InterfaceAddress {
  readonly #ip: Ip;
  #helper: Helper | undefined;

  constructor(ip: Ip) {
    this.#ip = ip;
  }

  /** Adds the address, or renews its lifetime. Its preferred lifetime is 0, so that the kernel does not choose it as a source address. */
  assign(link: NetworkInterface, lifetimeSeconds: number): Promise<void> {
    return this.#sendCommand("assign", link, lifetimeSeconds);
  }
  announce(link: NetworkInterface): Promise<void> {
    return this.#sendCommand("announce", link);
  }
  /** Removes the address, and succeeds if it is already absent. */
  remove(link: NetworkInterface): Promise<void> {
    return this.#sendCommand("remove", link);
  }
  close(): void {
    this.#helper?.child.stdin.end();
    this.#helper = undefined;
  }

  async #sendCommand(verb: "assign" | "announce" | "remove", { name, mac }: NetworkInterface, lifetimeSeconds = 0): Promise<void> {
    if (this.#helper === undefined || hasEnded(this.#helper.child)) this.#helper = await this.#start();
    const { child, responses } = this.#helper;
    const killTimer = setTimeout(() => signalChild(child, "SIGKILL"), RESPONSE_TIMEOUT_MS);
    child.stdin.write(`${verb} ${name} ${mac.replaceAll(":", "")} ${lifetimeSeconds}\n`);
    const response = await responses.next().finally(() => clearTimeout(killTimer));
    if (response.done === true) this.close();
    if (response.value !== "") throw new Error(`cannot ${verb} the address on ${name}: ${response.value ?? "perl has exited"}`);
  }

  async #start(): Promise<Helper> {
    const child = await startProgram("perl", ["-e", PERL_HELPER, Buffer.from(this.#ip.bytes).toString("hex")], { stdio: "pipe" });
    // Ignore write errors: the helper's exit is detected when its output closes.
    child.stdin.on("error", () => {});
    child.stderr.resume();
    return { child, responses: createInterface({ input: child.stdout })[Symbol.asyncIterator]() };
  }
}
