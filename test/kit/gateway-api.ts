import type { NodeCluster } from "./node-cluster.ts";
import { until } from "./until.ts";

export const GATEWAY_GROUP = "gateway.networking.k8s.io";
export const GATEWAYS = `/apis/${GATEWAY_GROUP}/v1`;

function definition(kind: string, plural: string, scope = "Namespaced"): object {
  const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
  const versions = [{ name: "v1", served: true, storage: true, schema, subresources: { status: {} } }];
  const metadata = { name: `${plural}.${GATEWAY_GROUP}`, annotations: { "api-approved.kubernetes.io": "unapproved, for a test" } };
  return {
    ...{ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata },
    spec: { group: GATEWAY_GROUP, scope, versions, names: { kind, plural } },
  };
}
/** Installs schemaless stand-ins for the Gateway API's CRDs, and waits for Trimast's GatewayClass. */
export async function installGatewayApi({ api }: NodeCluster): Promise<void> {
  await api.apply(
    definition("HTTPRoute", "httproutes"),
    definition("GatewayClass", "gatewayclasses", "Cluster"),
    definition("Gateway", "gateways"),
    definition("ReferenceGrant", "referencegrants"),
  );
  await until("the class is there", () => api.text(`${GATEWAYS}/gatewayclasses/trimast`));
}

export const httpGateway = (name: string, port: number, annotations: object = {}): object => ({
  ...{ apiVersion: `${GATEWAY_GROUP}/v1`, kind: "Gateway", metadata: { name, annotations } },
  spec: { gatewayClassName: "trimast", listeners: [{ name: "http", port, protocol: "HTTP" }] },
});
/** A route from these Gateways to port 80 of a Service. */
export const httpRoute = (service: string, ...gateways: readonly string[]): object => ({
  ...{ apiVersion: `${GATEWAY_GROUP}/v1`, kind: "HTTPRoute", metadata: { name: service } },
  spec: { parentRefs: gateways.map((name) => ({ name })), rules: [{ backendRefs: [{ name: service, port: 80 }] }] },
});
