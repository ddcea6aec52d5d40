import type { RulesTable } from "../types.ts";
import { ENDPOINT_SLICE } from "./endpoint-slice.ts";
import { ENDPOINTS } from "./endpoints.ts";

export const DISCOVERY = { endpoints: ENDPOINTS, endpointSlices: ENDPOINT_SLICE } satisfies RulesTable;
