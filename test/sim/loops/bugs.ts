import type { BugHooks } from "../bug-hooks.ts";
import { gated, isOfCollector } from "./streams.ts";

export const LOOPS_BUGS = {
  collectorNotWoken: {
    says: "the garbage collector does not hear that a ReplicaSet is gone",
    seed: 3,
    scenario: "loops",
    caughtAs: /idle for the last 6\d{4} ms.*NOT SETTLED {2}deployment-\d+ was deleted and is still there.*foregroundDeletion/s,
    door: (handle) =>
      gated(handle, (request) =>
        isOfCollector(request) && request.url.includes("/replicasets") ? (deliver, type) => type !== "DELETED" && deliver() : undefined,
      ),
  },
} as const satisfies Record<string, BugHooks>;
