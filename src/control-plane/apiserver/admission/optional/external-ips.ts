import { matchResources } from "../chain.ts";
import { refuse, specOf } from "../requests.ts";
import type { AdmissionPlugin } from "../types.ts";

/** Refuses new external addresses of services: with them, traffic that is meant for others can be taken. */
export const denyServiceExternalIps: AdmissionPlugin = {
  name: "DenyServiceExternalIPs",
  concerns: matchResources(["/services"], { operations: ["CREATE", "UPDATE"] }),
  validate: (request) => {
    const [now, before] = [request.object, request.old].map((o) => (o === undefined ? [] : ((specOf(o)["externalIPs"] ?? []) as string[])));
    if (now?.some((ip) => !before?.includes(ip))) throw refuse(request, "Use of external IPs is denied by admission control");
  },
};
