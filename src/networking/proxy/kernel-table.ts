import { ManagedNftTable, type NodeNetwork } from "../network/index.ts";
import { DIALECTS, NO_CONTENT, type TableContent, tableChanges } from "./nftables/index.ts";
import type { Family } from "./rules/index.ts";

export interface KernelTableOptions {
  readonly network: NodeNetwork;
  readonly table: string;
  /** Default: IPv4. */
  readonly family?: Family;
  /** Commands that create or replace the table, without content. */
  readonly frame: string;
}

/** A table of the kernel's packet filter, changed where its content changed. */
export class KernelTable {
  readonly kept: ManagedNftTable;
  readonly #options: KernelTableOptions;
  #content: TableContent | undefined;
  constructor(options: KernelTableOptions) {
    const { network, table, family = "IPv4" } = options;
    this.#options = options;
    this.kept = new ManagedNftTable(network, `${DIALECTS[family].ip} ${table}`);
  }

  set(content: TableContent): Promise<void> {
    const { table, frame, family } = this.#options;
    const changes = this.#content && tableChanges(table, this.#content, content, family);
    this.#content = content;
    return this.kept.write(() => frame + tableChanges(table, NO_CONTENT, content, family), changes);
  }
  remove(): Promise<void> {
    this.#content = undefined;
    return this.kept.remove();
  }
}
