import type { RulesTable } from "../types.ts";
import { STORAGE_VERSION_MIGRATION } from "./migration.ts";

export const STORAGE_MIGRATION = { storageVersionMigrations: STORAGE_VERSION_MIGRATION } satisfies RulesTable;
