import type { RulesTable } from "../types.ts";
import { LEASE } from "./lease.ts";
import { PRIORITY_CLASS } from "./priority-class.ts";
import { RUNTIME_CLASS } from "./runtime-class.ts";

/** Groups of one small kind each. */
export const SMALL = {
  leases: LEASE,
  runtimeClasses: RUNTIME_CLASS,
  priorityClasses: PRIORITY_CLASS,
} satisfies RulesTable;
