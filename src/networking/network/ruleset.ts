import type { NodeNetwork } from "./node-network.ts";

/** `nft` reads all of the machine's rules first, which takes long if there are many. */
export const NFT_TIMEOUT_MS = 30_000;

/**
 * A Perl script that prints the ruleset's generation, which each transaction increments. nft has no command for it.
 * Source: linux/netfilter/nf_tables.h.
 */
const PRINT_GENERATION = `
  my ($AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER, $GETGEN, $NEWGEN, $NFTA_GEN_ID) = (16, 3, 12, 0xa10, 0xa0f, 1);
  socket(my $socket, $AF_NETLINK, $SOCK_RAW, $NETLINK_NETFILTER) or die;
  syswrite($socket, pack("LSSx12", 20, $GETGEN, 1)) or die;
  sysread($socket, my $reply, 4096) or die;
  my ($type, $attribute, $generation) = unpack("x4 S x16 S N", $reply);
  $type == $NEWGEN && $attribute == $NFTA_GEN_ID or die;
  print $generation;
`;

/** Runs tasks one after the other. */
export class SerialQueue {
  #lastTask: Promise<unknown> = Promise.resolve();

  run<T>(work: () => Promise<T>): Promise<T> {
    const next = this.#lastTask.then(work);
    this.#lastTask = next.catch(() => {});
    return next;
  }
}

/** Wraps the nftables ruleset of one network namespace. It counts this process's transactions, to detect those of other programs. */
export class Ruleset {
  static readonly #all = new WeakMap<NodeNetwork, Ruleset>();
  readonly #network: NodeNetwork;
  readonly #serial = new SerialQueue();
  #ownTransactions = 0;

  private constructor(network: NodeNetwork) {
    this.#network = network;
  }
  static of(network: NodeNetwork): Ruleset {
    const ruleset = Ruleset.#all.get(network) ?? new Ruleset(network);
    Ruleset.#all.set(network, ruleset);
    return ruleset;
  }

  /** Applies nft commands as one transaction. They must change something: the kernel does not count an empty transaction. */
  load(commands: string): Promise<void> {
    return this.#serial.run(async () => {
      await this.#network.run(["nft", "-f", "-"], { input: commands, timeoutMs: NFT_TIMEOUT_MS });
      this.#ownTransactions++;
    });
  }
  /**
   * Returns a counter that changes only when another program changes a rule. It is undefined if it cannot be read, as on
   * a machine without Perl.
   */
  countExternalTransactions(): Promise<number | undefined> {
    return this.#serial.run(async () => {
      const result = await this.#network.run(["perl", "-e", PRINT_GENERATION]).catch(() => undefined);
      return result && Number(result.stdout) - this.#ownTransactions;
    });
  }
}
