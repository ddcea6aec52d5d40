import type { RulesTable } from "../types.ts";
import { POD_DISRUPTION_BUDGET } from "./pod-disruption-budget.ts";

export const POLICY = { podDisruptionBudgets: POD_DISRUPTION_BUDGET } satisfies RulesTable;
