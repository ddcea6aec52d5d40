import type { RulesTable } from "../types.ts";
import { SIGNING_REQUEST } from "./signing-request.ts";

export const CERTIFICATES: RulesTable = { "certificates.k8s.io/CertificateSigningRequest": SIGNING_REQUEST };
