import type { RulesTable } from "../types.ts";
import { INGRESS } from "./ingress.ts";
import { INGRESS_CLASS } from "./ingress-class.ts";
import { IP_ADDRESS } from "./ip-address.ts";
import { NETWORK_POLICY } from "./network-policy.ts";
import { SERVICE_CIDR } from "./service-cidr.ts";

export const NETWORKING = {
  ipAddresses: IP_ADDRESS,
  ingresses: INGRESS,
  ingressClasses: INGRESS_CLASS,
  networkPolicies: NETWORK_POLICY,
  serviceCidrs: SERVICE_CIDR,
} satisfies RulesTable;
