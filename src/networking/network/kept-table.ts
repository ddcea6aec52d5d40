import { type Clock, DelayedTask, type Log } from "../../lib/host/index.js";
import type { NodeNetwork } from "./node-network.js";
import { NFT_MS, Ruleset, Serial } from "./ruleset.js";

/** Pause between two checks of what other programs may remove: it is back within kube-proxy's 30 s. */
export const RECHECK_MS = 10_000;
const LISTING = { timeoutMs: NFT_MS, outputBytesMax: 256 * 1024 * 1024 };

interface Wanted {
  /** Commands that create the whole table, or replace it. */
  readonly commands: () => string;
  /** How nft lists it, once that is known. */
  listing?: string;
}

/** A table of nftables that other programs may remove or change, as Debian's nftables.service does at each reload. */
export class KeptTable {
  /** Its family and name: `ip trimast`. */
  readonly id: string;
  readonly #network: NodeNetwork;
  readonly #ruleset: Ruleset;
  readonly #serial = new Serial();
  #wanted: Wanted | undefined;
  #isAway = false;
  /** The ruleset's `foreignTransactions` when the table was last written whole, or found to be right. */
  #verifiedAt: number | undefined;

  constructor(network: NodeNetwork, id: string) {
    this.#network = network;
    this.#ruleset = Ruleset.of(network);
    this.id = id;
  }

  /** The kernel is known not to have the wanted rules. */
  get isAway(): boolean {
    return this.#isAway;
  }
  /** `changes` lead from the last call's table to this one. Without them, or if the kernel refuses them, the table is replaced. */
  write(commands: () => string, changes?: string): Promise<void> {
    return this.#serial.run(async () => {
      const canChange = changes !== undefined && this.#wanted !== undefined && !this.#isAway;
      if (canChange && changes === "") return;
      const wanted = { commands };
      this.#wanted = wanted;
      await (canChange ? this.#ruleset.load(changes).catch(() => this.#replace(wanted)) : this.#replace(wanted));
    });
  }
  remove(): Promise<void> {
    return this.#serial.run(async () => {
      this.#wanted = undefined;
      this.#isAway = false;
      // It may not exist.
      await this.#ruleset.load(`delete table ${this.id}\n`).catch(() => {});
    });
  }

  /** Replaces the table if it differs from the wanted one, and returns whether it did. */
  async repair(): Promise<boolean> {
    if (this.#wanted === undefined) return false;
    // With thousands of Services a comparison takes seconds, and their changes wait for the listing.
    const foreign = await this.#ruleset.foreignTransactions();
    if (foreign !== undefined && foreign === this.#verifiedAt && !this.#isAway) return false;
    const seen = await this.#serial.run(async () => this.#wanted && { wanted: this.#wanted, listing: await this.#list() });
    if (seen === undefined) return false;
    const { wanted, listing } = seen;
    if (listing !== undefined && !this.#isAway) {
      // Not in turn: changes of Services need not wait for it.
      wanted.listing ??= await this.#listInEmptyNetwork(wanted);
      if (listing === wanted.listing) {
        this.#verifiedAt = foreign;
        return false;
      }
    }
    await this.#serial.run(async () => {
      this.#isAway = this.#wanted !== undefined;
      if (this.#wanted !== undefined) await this.#replace(this.#wanted);
    });
    return true;
  }

  async #list(): Promise<string | undefined> {
    const { exitCode, stdout } = await this.#network.try(["nft", `list table ${this.id}`], LISTING);
    return exitCode === 0 ? comparable(stdout) : undefined;
  }
  /** nft prints rules in other words than it reads, and a listing after our own write could already have a foreign change. */
  async #listInEmptyNetwork({ commands }: Wanted): Promise<string> {
    const command = ["unshare", "--net", "sh", "-c", 'nft -f - && nft "list table $0"', this.id];
    return comparable((await this.#network.run(command, { ...LISTING, input: commands() })).stdout);
  }
  async #replace({ commands }: Wanted): Promise<void> {
    const foreign = await this.#ruleset.foreignTransactions();
    try {
      await this.#ruleset.load(commands());
      this.#verifiedAt = foreign;
      this.#isAway = false;
    } catch (error) {
      this.#isAway = true;
      throw error;
    }
  }
}

/** Chains and sets are listed in the order of their creation, and the kernel fills the sets of session affinity. */
function comparable(listing: string): string {
  const blocks = listing.slice(listing.indexOf("\n") + 1, listing.lastIndexOf("\n}")).split("\n\n");
  const isDynamic = (block: string): boolean => block.includes("\n\t\tflags dynamic");
  return blocks
    .map((block) => (isDynamic(block) ? block.slice(0, block.indexOf("\n")) : block))
    .sort()
    .join("\n\n");
}

/** Repairs these tables until it is stopped. */
export function keepTables(
  tables: () => Iterable<KeptTable>,
  { clock, log }: { readonly clock: Clock; readonly log?: Log },
): { stop(): void } {
  const failed = ({ message }: Error): void => log?.warn("cannot check or restore nftables rules", { why: message });
  const run = async (): Promise<boolean> => {
    for (const table of tables())
      if (await table.repair().catch(failed)) log?.warn("restored nftables rules that were missing or changed", { table: table.id });
    return false;
  };
  const task = new DelayedTask({ clock, failed, againMs: RECHECK_MS, run });
  task.after(RECHECK_MS);
  return task;
}
