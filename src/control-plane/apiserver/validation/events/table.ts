import type { RulesTable } from "../types.ts";
import { EVENT, LEGACY_EVENT } from "./event.ts";

export const EVENTS = { events: LEGACY_EVENT, groupEvents: EVENT } satisfies RulesTable;
