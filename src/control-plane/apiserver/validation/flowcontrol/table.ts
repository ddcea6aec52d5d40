import type { RulesTable } from "../types.ts";
import { FLOW_SCHEMA } from "./flow-schema.ts";
import { PRIORITY_LEVEL } from "./priority-level.ts";

export const FLOWCONTROL: RulesTable = {
  "flowcontrol.apiserver.k8s.io/FlowSchema": FLOW_SCHEMA,
  "flowcontrol.apiserver.k8s.io/PriorityLevelConfiguration": PRIORITY_LEVEL,
};
