import type { RulesTable } from "../types.ts";
import { apiService } from "./api-service.ts";

export const APIREGISTRATION: RulesTable = { "apiregistration.k8s.io/APIService": apiService };
