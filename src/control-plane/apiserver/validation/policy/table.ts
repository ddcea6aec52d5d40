import type { RulesTable } from "../types.ts";
import { POD_DISRUPTION_BUDGET } from "./pod-disruption-budget.ts";

export const POLICY: RulesTable = { "policy/PodDisruptionBudget": POD_DISRUPTION_BUDGET };
