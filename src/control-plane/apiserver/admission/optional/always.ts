import { refuse } from "../requests.ts";
import type { AdmissionPlugin, AdmissionRequest } from "../types.ts";

/** Changes nothing. Old scripts still name it. */
export const alwaysAdmit: AdmissionPlugin = { name: "AlwaysAdmit", concerns: () => false };

const deny = (request: AdmissionRequest): never => {
  throw refuse(request, "admission control is denying all modifications");
};
export const alwaysDeny: AdmissionPlugin = { name: "AlwaysDeny", admit: deny, validate: deny };
