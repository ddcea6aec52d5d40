import type { RulesTable } from "../types.ts";
import { LEASE } from "./lease.ts";
import { PRIORITY_CLASS } from "./priority-class.ts";
import { RUNTIME_CLASS } from "./runtime-class.ts";

/** Groups of one small kind each. */
export const SMALL: RulesTable = {
  "coordination.k8s.io/Lease": LEASE,
  "node.k8s.io/RuntimeClass": RUNTIME_CLASS,
  "scheduling.k8s.io/PriorityClass": PRIORITY_CLASS,
};
