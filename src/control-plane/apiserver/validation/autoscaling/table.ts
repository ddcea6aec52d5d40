import type { RulesTable } from "../types.ts";
import { HORIZONTAL_POD_AUTOSCALER } from "./horizontal-pod-autoscaler.ts";

export const AUTOSCALING = { horizontalPodAutoscalers: HORIZONTAL_POD_AUTOSCALER } satisfies RulesTable;
