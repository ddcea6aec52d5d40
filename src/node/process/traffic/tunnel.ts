import type { NodeNetwork } from "../../../networking/network/index.ts";
import {
  addressCommands,
  DEVICE,
  deviceCommand,
  forwardingEntry,
  isSameDevice,
  type Peer,
  peerCommands,
  type TunnelEnd,
} from "./tunnel-plan.ts";

/**
 * The kernel leaves checksums to the device, and some network cards get those of translated packets inside of a tunnel wrong. There is no command
 * for it on every machine: ethtool is a package of its own.
 */
const SET_CHECKSUMS = `
  my ($SIOCETHTOOL, $ETHTOOL_STXCSUM) = (0x8946, 0x17);
  socket(my $socket, 2, 2, 0) or die "socket: $!\\n";
  my $off = pack("L2", $ETHTOOL_STXCSUM, 0);
  defined ioctl($socket, $SIOCETHTOOL, pack("a16P", $ARGV[0], $off) . ("\\0" x 32)) or die "ethtool: $!\\n";
`;

/** One VXLAN device, by which this machine reaches pods on machines behind a router. */
export class Tunnel {
  readonly #network: NodeNetwork;
  readonly #own: Omit<TunnelEnd, "mtu">;
  #isOpen = false;

  constructor(network: NodeNetwork, own: Omit<TunnelEnd, "mtu">) {
    this.#network = network;
    this.#own = own;
  }
  /** Rejects where the machine cannot have such a device, or knows no way to the peer's machine. */
  async add(peer: Peer): Promise<void> {
    if (!this.#isOpen || !(await this.#isUp())) await this.#open(peer);
    await this.#network.run(["bridge", ...forwardingEntry("replace", peer)]);
    await this.#ip(peerCommands(peer, this.#own));
  }
  /** Its route is removed as every other one. */
  async forget(peer: Peer, { isMachineUsed }: { readonly isMachineUsed: boolean }): Promise<void> {
    if (!this.#isOpen) return;
    await this.#network.try(["ip", "neighbour", "delete", peer.gateway, "dev", DEVICE]);
    if (!isMachineUsed) await this.#network.try(["bridge", ...forwardingEntry("delete", peer)]);
  }
  /** All routes through it go too. */
  async remove(): Promise<void> {
    if (this.#isOpen) await this.#network.try(["ip", "link", "delete", DEVICE]);
    this.#isOpen = false;
  }

  /** A network manager may have deleted the device, or set it down. */
  async #isUp(): Promise<boolean> {
    const [link] = await this.#read<{ readonly flags: readonly string[] }>("link", "show", DEVICE).catch(() => []);
    return link?.flags.includes("UP") === true;
  }
  async #open(peer: Peer): Promise<void> {
    const end = { ...this.#own, mtu: await this.#mtuTo(peer.address) };
    const [existing] = await this.#read<{ readonly address: string; readonly mtu: number }>("link", "show", DEVICE).catch(() => []);
    if (!isSameDevice(existing, end)) {
      if (existing !== undefined) await this.#network.run(["ip", "link", "delete", DEVICE]);
      await this.#ip([deviceCommand(end)]);
    }
    await this.#ip(addressCommands(end));
    this.#isOpen = true;
    // With most cards the tunnel works without it too.
    await this.#network.try(["perl", "-e", SET_CHECKSUMS, DEVICE]).catch(() => {});
  }
  async #mtuTo(address: string): Promise<number> {
    const [route] = await this.#read<{ readonly dev: string }>("route", "get", address);
    const [link] = await this.#read<{ readonly mtu: number }>("link", "show", route?.dev ?? "");
    if (link === undefined) throw new Error(`this machine knows no way to ${address}`);
    return link.mtu;
  }
  async #read<T>(...command: readonly string[]): Promise<readonly T[]> {
    return JSON.parse((await this.#network.run(["ip", "-json", ...command])).stdout) as readonly T[];
  }
  async #ip(commands: readonly string[]): Promise<void> {
    await this.#network.run(["ip", "-batch", "-"], { input: commands.map((command) => `${command}\n`).join("") });
  }
}
