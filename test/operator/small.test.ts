import { afterAll, beforeAll, test } from "vitest";
import { type ApiObject, InformerFactory, RESOURCES, type RestClient, runWorkers, WorkQueue } from "../../src/library/entries/client.ts";
import { startCluster, type TestCluster } from "../../src/testing/cluster/index.ts";
import { until } from "../kit/until.ts";

// The operator of docs/libraries/client.md.
function operate(client: RestClient): () => Promise<void> {
  const informers = new InformerFactory({ client });
  const namespaces = informers.of(RESOURCES.namespaces);
  const queue = new WorkQueue({ client });
  namespaces.addHandlers({ add: (n) => queue.add(n.metadata.name), update: (_, n) => queue.add(n.metadata.name) });
  informers.start();
  const reconcile = async (name: string) => {
    const owner = namespaces.lister.get(name)?.metadata.annotations?.["example.com/owner"];
    if (owner === undefined) return;
    const map = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "contact", namespace: name }, data: { owner } };
    await client.resource(RESOURCES.configMaps, name).patch("contact", "apply", map, { fieldManager: "contacts", force: true });
  };
  const done = runWorkers(queue, 2, reconcile, (name, error) => console.error(name, error));
  return async () => {
    queue.stop();
    await Promise.all([informers.stop(), done]);
  };
}

let cluster: TestCluster;
let stop: () => Promise<void>;
beforeAll(async () => {
  cluster = await startCluster();
  stop = operate(cluster.client);
});
afterAll(async () => {
  await stop?.();
  await cluster?.stop();
});

test("every namespace that names its owner has a config map that does", async () => {
  type ConfigMap = ApiObject & { readonly data?: Readonly<Record<string, string>> };
  const namespaces = cluster.client.resource(RESOURCES.namespaces);
  const contact = cluster.client.resource<ConfigMap>(RESOURCES.configMaps, "default");
  await namespaces.patch("default", "merge", { metadata: { annotations: { "example.com/owner": "ann" } } });
  const owner = async () => (await contact.get("contact")).data?.["owner"];
  await until("it names ann", async () => (await owner()) === "ann");
  await namespaces.patch("default", "merge", { metadata: { annotations: { "example.com/owner": "bob" } } });
  await until("it names bob", async () => (await owner()) === "bob");
});
