import { CORE } from "./core.ts";
import { GROUPS } from "./groups.ts";
import type { ResourceRow } from "./types.ts";

/** Every built-in resource that is served, in discovery's order: groups by priority, resources by name. */
export const builtinRows: readonly ResourceRow[] = [...CORE, ...GROUPS];
