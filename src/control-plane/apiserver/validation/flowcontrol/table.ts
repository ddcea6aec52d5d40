import type { RulesTable } from "../types.ts";
import { FLOW_SCHEMA } from "./flow-schema.ts";
import { PRIORITY_LEVEL } from "./priority-level.ts";

export const FLOWCONTROL = {
  flowSchemas: FLOW_SCHEMA,
  priorityLevelConfigurations: PRIORITY_LEVEL,
} satisfies RulesTable;
