import { type Clock, DelayedTask, type Log } from "../../lib/host/index.ts";
import type { NodeNetwork } from "./node-network.ts";
import { NFT_TIMEOUT_MS, Ruleset, SerialQueue } from "./ruleset.ts";

/** How often to check for rules that other programs have removed. This is shorter than kube-proxy's 30 s sync period. */
export const RECHECK_MS = 10_000;
const LIST_OPTIONS = { timeoutMs: NFT_TIMEOUT_MS, outputBytesMax: 256 * 1024 * 1024 };

interface DesiredTable {
  /** Commands that create the whole table, or replace it. */
  readonly commands: () => string;
  /** Caches what `nft list table` prints if the table is intact. */
  expectedListing?: string;
}

/** Maintains an nftables table that other programs may remove or change, as Debian's nftables.service does at each reload. */
export class ManagedNftTable {
  /** The table's family and name, such as `ip trimast`. */
  readonly id: string;
  readonly #network: NodeNetwork;
  readonly #ruleset: Ruleset;
  readonly #serial = new SerialQueue();
  #desired: DesiredTable | undefined;
  #isOutOfSync = false;
  /** The count of other programs' nftables transactions when the table was last replaced or verified. */
  #verifiedExternalCount: number | undefined;

  constructor(network: NodeNetwork, id: string) {
    this.#network = network;
    this.#ruleset = Ruleset.of(network);
    this.id = id;
  }

  /** True if the kernel's table is known to differ from the desired one, because it was changed, removed or not loaded. */
  get isOutOfSync(): boolean {
    return this.#isOutOfSync;
  }
  /**
   * Sets the desired table. `commands` returns the nft commands that create the whole table. `changes` optionally has the nft commands
   * that turn the previous call's table into the new one. If it is absent, or the kernel rejects it, the whole table is replaced.
   */
  write(commands: () => string, changes?: string): Promise<void> {
    return this.#serial.run(async () => {
      const canApplyDelta = changes !== undefined && this.#desired !== undefined && !this.#isOutOfSync;
      if (canApplyDelta && changes === "") return;
      const desired = { commands };
      this.#desired = desired;
      await (canApplyDelta ? this.#ruleset.load(changes).catch(() => this.#replace(desired)) : this.#replace(desired));
    });
  }
  remove(): Promise<void> {
    return this.#serial.run(async () => {
      this.#desired = undefined;
      this.#isOutOfSync = false;
      // The table may not exist.
      await this.#ruleset.load(`delete table ${this.id}\n`).catch(() => {});
    });
  }

  /** Replaces the table if it differs from the desired one, and returns whether it did. */
  async repair(): Promise<boolean> {
    if (this.#desired === undefined) return false;
    // Compare only after another program has changed the ruleset: with thousands of Services it takes seconds, and blocks their updates.
    const externalCount = await this.#ruleset.countExternalTransactions();
    const isRulesetUntouched = externalCount !== undefined && externalCount === this.#verifiedExternalCount;
    if (isRulesetUntouched && !this.#isOutOfSync) return false;

    // The desired table and the kernel's table are read in one task of the queue, so that no write can come between them.
    const snapshot = await this.#serial.run(async () => this.#desired && { desired: this.#desired, listing: await this.#list() });
    if (snapshot === undefined) return false;
    const { desired, listing } = snapshot;
    if (listing !== undefined && !this.#isOutOfSync) {
      // This runs outside the queue, so that changes of Services need not wait for it.
      desired.expectedListing ??= await this.#listInScratchNamespace(desired);
      if (listing === desired.expectedListing) {
        this.#verifiedExternalCount = externalCount;
        return false;
      }
    }

    // The table needs repair, unless `remove` was called during the comparison. A `write` may have happened too, so reread `#desired`.
    await this.#serial.run(async () => {
      this.#isOutOfSync = this.#desired !== undefined;
      if (this.#desired !== undefined) await this.#replace(this.#desired);
    });
    return true;
  }

  /** Returns undefined if the table does not exist. */
  async #list(): Promise<string | undefined> {
    const { exitCode, stdout } = await this.#network.try(["nft", `list table ${this.id}`], LIST_OPTIONS);
    return exitCode === 0 ? normalizeListing(stdout) : undefined;
  }
  /**
   * Computes the expected listing by loading the rules into an empty network namespace, because nft prints rules
   * differently than it reads them.
   */
  async #listInScratchNamespace({ commands }: DesiredTable): Promise<string> {
    const command = ["unshare", "--net", "sh", "-c", 'nft -f - && nft "list table $0"', this.id];
    return normalizeListing((await this.#network.run(command, { ...LIST_OPTIONS, input: commands() })).stdout);
  }
  async #replace({ commands }: DesiredTable): Promise<void> {
    const externalCount = await this.#ruleset.countExternalTransactions();
    try {
      await this.#ruleset.load(commands());
      this.#verifiedExternalCount = externalCount;
      this.#isOutOfSync = false;
    } catch (error) {
      this.#isOutOfSync = true;
      throw error;
    }
  }
}

/**
 * Makes listings comparable. It sorts chains and sets, which nft lists in creation order, and drops the contents of the
 * session affinity sets, which the kernel fills.
 */
function normalizeListing(listing: string): string {
  const blocks = listing.slice(listing.indexOf("\n") + 1, listing.lastIndexOf("\n}")).split("\n\n");
  const isDynamic = (block: string): boolean => block.includes("\n\t\tflags dynamic");
  return blocks
    .map((block) => (isDynamic(block) ? block.slice(0, block.indexOf("\n")) : block))
    .sort()
    .join("\n\n");
}

/** Repairs these tables until it is stopped. */
export function startRepairLoop(
  tables: () => Iterable<ManagedNftTable>,
  { clock, log }: { readonly clock: Clock; readonly log?: Log },
): { stop(): void } {
  const logFailure = ({ message }: Error): void => log?.warn("cannot check or restore nftables rules", { why: message });
  const run = async (): Promise<boolean> => {
    for (const table of tables()) {
      const wasRepaired = await table.repair().catch(logFailure);
      if (wasRepaired) log?.warn("restored nftables rules that were missing or changed", { table: table.id });
    }
    // Returning false makes the task run again after RECHECK_MS.
    return false;
  };
  const task = new DelayedTask({ clock, onError: logFailure, rerunDelayMs: RECHECK_MS, run });
  task.scheduleAfter(RECHECK_MS);
  return task;
}
