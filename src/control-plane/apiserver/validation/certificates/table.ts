import type { RulesTable } from "../types.ts";
import { SIGNING_REQUEST } from "./signing-request.ts";

export const CERTIFICATES = { certificateSigningRequests: SIGNING_REQUEST } satisfies RulesTable;
