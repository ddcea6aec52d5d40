import type { RulesTable } from "../types.ts";
import { HORIZONTAL_POD_AUTOSCALER } from "./horizontal-pod-autoscaler.ts";

export const AUTOSCALING: RulesTable = { "autoscaling/HorizontalPodAutoscaler": HORIZONTAL_POD_AUTOSCALER };
