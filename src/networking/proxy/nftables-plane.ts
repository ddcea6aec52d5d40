import { type ManagedNftTable, NFT_TIMEOUT_MS, type NodeNetwork } from "../network/index.ts";
import { KernelTable } from "./kernel-table.ts";
import { type FrameFacts, tableContent, tableFrame } from "./nftables/index.ts";
import type { DataPlane, DesiredTraffic } from "./plane.ts";

export interface NftablesOptions extends FrameFacts {
  readonly network: NodeNetwork;
  isOwnPod(address: string): boolean;
}

/** True if this machine has nft, and lets this process use it. */
export const hasNftables = (network: NodeNetwork): Promise<boolean> =>
  network.run(["nft", "list", "tables"], { timeoutMs: NFT_TIMEOUT_MS }).then(
    () => true,
    () => false,
  );

/** Services by the kernel's packet filter. */
export class NftablesPlane implements DataPlane {
  readonly listens = false;
  readonly #options: NftablesOptions;
  readonly #table: KernelTable;
  constructor(options: NftablesOptions) {
    this.#options = options;
    this.#table = new KernelTable({ ...options, frame: tableFrame(options) });
  }
  get table(): ManagedNftTable {
    return this.#table.kept;
  }
  apply({ rules, ranges }: DesiredTraffic): Promise<void> {
    return this.#table.set(tableContent(rules, ranges, this.#options));
  }
  remove(): Promise<void> {
    return this.#table.remove();
  }
}
