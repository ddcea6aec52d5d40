import type { Host } from "../../../lib/host/index.ts";

/** `trimast status` shows a rival cluster for this long after the last contact with it. */
const RIVAL_EXPIRY_MS = 10_000;
const RIVALS_MAX = 16;

/** A rival is a second cluster that is running at the same time as this one. */
export interface RivalCluster {
  /**
   * - "successor": it was created to replace this cluster.
   * - "predecessor": this cluster was created to replace it.
   * - "founding": it was bootstrapped separately with the same cluster ID, for example by members that had lost their disks.
   */
  readonly kind: "successor" | "predecessor" | "founding";
  /** The name of one of that cluster's members. */
  readonly at: string;
}

const CHOOSE_ONE_CLUSTER_FIX = "unless this is a drill, stop the masters of one cluster, and add them to the other";
const RIVAL_MESSAGES = {
  successor: { what: "a cluster that was created from this one is also running", fix: CHOOSE_ONE_CLUSTER_FIX },
  predecessor: { what: "the cluster that this one replaces is still running", fix: CHOOSE_ONE_CLUSTER_FIX },
  founding: {
    what: "it was bootstrapped twice, and both clusters have accepted writes",
    fix: "find the members that started with an empty directory, and stop them. Then mount their disks, or add them as new members",
  },
} as const satisfies Record<RivalCluster["kind"], { readonly what: string; readonly fix: string }>;

/** Tracks the rival clusters that a store member has seen, so that the operator learns of a split brain. */
export class RivalClusters {
  readonly #log: Host["log"];
  readonly #nowMs: () => number;
  readonly #rivalsByKey = new Map<string, RivalCluster & { readonly lastSeenMs: number }>();

  constructor(log: Host["log"], nowMs: () => number) {
    this.#log = log;
    this.#nowMs = nowMs;
  }

  get recent(): readonly RivalCluster[] {
    return [...this.#rivalsByKey.values()].filter((rival) => this.#isRecent(rival)).map(({ kind, at }) => ({ kind, at }));
  }

  /** Records a rival cluster, and logs an error unless it was already seen recently. */
  record(rival: RivalCluster): void {
    for (const [key, existing] of this.#rivalsByKey) if (!this.#isRecent(existing)) this.#rivalsByKey.delete(key);
    const key = `${rival.kind} ${rival.at}`;
    if (!this.#rivalsByKey.has(key)) {
      if (this.#rivalsByKey.size >= RIVALS_MAX) return;
      const { what, fix } = RIVAL_MESSAGES[rival.kind];
      this.#log.error(`the cluster may be split: ${what}`, { at: rival.at, fix });
    }
    this.#rivalsByKey.set(key, { ...rival, lastSeenMs: this.#nowMs() });
  }

  #isRecent({ lastSeenMs }: { readonly lastSeenMs: number }): boolean {
    return this.#nowMs() - lastSeenMs <= RIVAL_EXPIRY_MS;
  }
}
