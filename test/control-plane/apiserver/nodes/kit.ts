import { StatusError } from "../../../../src/kube/meta/index.ts";
import type { RestClient, TestCluster } from "../../../../src/testing/cluster/index.ts";

/** One request as somebody; the answer's JSON. */
export interface Asker {
  request(method: "GET" | "POST" | "PATCH" | "DELETE", path: string, body?: object): Promise<unknown>;
}
export const askerOf = (client: RestClient): Asker => ({
  request: (method, path, body) =>
    client.json({
      method,
      path,
      ...(body ? { body } : {}),
      ...(method === "PATCH" ? { contentType: "application/merge-patch+json" } : {}),
    }),
});
export const asNode = (cluster: TestCluster, node: string): Asker => askerOf(cluster.as(`system:node:${node}`, ["system:nodes"]));

/** Code and message of a refusal. */
export async function refusalOf(answer: Promise<unknown>): Promise<{ readonly code: number; readonly message: string }> {
  const error = await answer.then(
    () => undefined,
    (e: unknown) => e,
  );
  if (!(error instanceof StatusError)) throw new Error(`no refusal, but ${error === undefined ? "an answer" : String(error)}`);
  return { code: error.status.code ?? 0, message: error.status.message ?? "" };
}

interface Uses {
  readonly secret?: string;
  readonly configMap?: string;
  readonly claim?: string;
  readonly account?: string;
}
export const podOn = (nodeName: string, name: string, { secret, configMap, claim, account }: Uses = {}) => ({
  kind: "Pod",
  apiVersion: "v1",
  metadata: { name, namespace: "default" },
  spec: {
    nodeName,
    ...(account === undefined ? {} : { serviceAccountName: account }),
    automountServiceAccountToken: account !== undefined,
    containers: [
      {
        name: "c",
        image: "busybox",
        ...(secret === undefined ? {} : { env: [{ name: "A", valueFrom: { secretKeyRef: { name: secret, key: "a" } } }] }),
      },
    ],
    volumes: [
      ...(configMap === undefined ? [] : [{ name: "config", configMap: { name: configMap } }]),
      ...(claim === undefined ? [] : [{ name: "data", persistentVolumeClaim: { claimName: claim } }]),
    ],
  },
});
