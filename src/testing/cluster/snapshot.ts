import type { KubernetesRelease } from "../../kube/meta/index.ts";
import type { MemoryStore } from "../../store/backend/index.ts";

/** The state from which a cluster starts. The store includes its member list, so the cluster needs the same number of masters. */
export interface ClusterSnapshot {
  readonly store: MemoryStore;
  readonly masters: number;
  readonly isPerMaster: boolean;
  readonly earlySuspicion?: boolean;
  readonly release: KubernetesRelease;
  /** True if the data began as a backup, also for clones. */
  readonly isFromBackup: boolean;
}
