import type { RulesTable } from "../types.ts";
import { INGRESS } from "./ingress.ts";
import { INGRESS_CLASS } from "./ingress-class.ts";
import { IP_ADDRESS } from "./ip-address.ts";
import { NETWORK_POLICY } from "./network-policy.ts";
import { SERVICE_CIDR } from "./service-cidr.ts";

export const NETWORKING: RulesTable = {
  "networking.k8s.io/IPAddress": IP_ADDRESS,
  "networking.k8s.io/Ingress": INGRESS,
  "networking.k8s.io/IngressClass": INGRESS_CLASS,
  "networking.k8s.io/NetworkPolicy": NETWORK_POLICY,
  "networking.k8s.io/ServiceCIDR": SERVICE_CIDR,
};
