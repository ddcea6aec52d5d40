import { expect, test } from "vitest";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { startCluster } from "../../../../src/testing/cluster/index.ts";

const CRD = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: things.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { plural: things, kind: Thing }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;

test("an object that another server stored loses its unknown and malformed metadata on reading", async () => {
  await using cluster = await startCluster();
  await cluster.client.apply(CRD);
  const metadata = { name: "a", uid: "u", unknown: 1, annotations: { number: 1 }, labels: { invalid: "x y" } };
  const value = utf8(JSON.stringify({ apiVersion: "example.com/v1", kind: "Thing", metadata }));
  await cluster.etcd.put({}, { key: utf8("/registry/example.com/things/a"), value });

  const path = "/apis/example.com/v1/things";
  const one = await cluster.client.json<{ metadata: object }>({ method: "GET", path: `${path}/a` });
  expect(one.metadata).toEqual({ name: "a", uid: "u", labels: metadata.labels, generation: 1, resourceVersion: expect.any(String) });
  expect(await cluster.client.json({ method: "GET", path })).toHaveProperty("items", [one]);
});
