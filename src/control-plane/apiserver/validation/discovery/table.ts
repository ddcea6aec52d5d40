import type { RulesTable } from "../types.ts";
import { ENDPOINT_SLICE } from "./endpoint-slice.ts";
import { ENDPOINTS } from "./endpoints.ts";

export const DISCOVERY: RulesTable = { "/Endpoints": ENDPOINTS, "discovery.k8s.io/EndpointSlice": ENDPOINT_SLICE };
