import type { RulesTable } from "../types.ts";
import { EVENT, LEGACY_EVENT } from "./event.ts";

export const EVENTS: RulesTable = { "/Event": LEGACY_EVENT, "events.k8s.io/Event": EVENT };
