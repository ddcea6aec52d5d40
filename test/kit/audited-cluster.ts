import { freePorts } from "../../src/cluster/processes/index.ts";
import type { Workshop } from "./command-line.ts";

/** Writes the settings of a cluster with one master on free ports and one audit rule, and returns the file's path. */
export async function writeAuditedCluster(at: Workshop, rule: object): Promise<string> {
  const [client, peer, apiserver, front, dashboard] = (await freePorts(5)).map((port) => `127.0.0.1:${port}`);
  const spec = { front, dashboard, masters: [{ name: "m1", client, peer, apiserver }], auditPolicy: "audit.yaml" };
  at.write("audit.yaml", JSON.stringify({ apiVersion: "audit.k8s.io/v1", kind: "Policy", rules: [rule] }));
  at.write("settings.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
  return at.path("settings.yaml");
}
