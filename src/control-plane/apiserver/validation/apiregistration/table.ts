import type { RulesTable } from "../types.ts";
import { apiService } from "./api-service.ts";

export const APIREGISTRATION = { apiServices: apiService } satisfies RulesTable;
