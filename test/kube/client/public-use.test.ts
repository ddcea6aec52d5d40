import { afterAll, expect, test } from "vitest";
import {
  ClientClosed,
  CoreEventRecorder,
  InformerFactory,
  LeaseElection,
  RESOURCES,
  RestClient,
  WorkQueue,
} from "../../../src/library/entries/client.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { configMap, ScriptedTransport } from "./scripted.ts";

const cluster = await startCluster({ time: "virtual" });
afterAll(() => cluster.stop());
const connect = () => cluster.as("user", ["system:masters"]);

test("the parts need only a client, and end with their scope", async () => {
  const client = connect();
  await using informers = new InformerFactory({ client });
  await using queue = new WorkQueue({ client });
  await using _events = new CoreEventRecorder({ client, component: "test" });
  await using election = new LeaseElection({ client, namespace: "default", name: "parts", identity: "a", lead: () => {} });
  informers.of(RESOURCES.namespaces).addHandlers({ add: ({ metadata }) => queue.addAfter(metadata.name, "1s") });
  informers.start();
  election.start();
  await informers.synced();
  await cluster.advance("1s");
  expect([queue.length > 0, election.isLeader]).toEqual([true, true]);
});

test("a closed client ends its watches and informers, and sends nothing", async () => {
  const client = connect();
  const maps = client.resource(RESOURCES.configMaps, "default");
  const informers = new InformerFactory({ client });
  informers.of({ ...RESOURCES.configMaps, resource: "missing" });
  informers.start();
  const syncing = informers.synced().catch((error) => error.message);
  const watching = Array.fromAsync(maps.watch({ labelSelector: "none" })).catch(() => []);
  await cluster.advance("100ms");
  client.close();
  await expect(maps.create({ metadata: { name: "late" } })).rejects.toThrow(ClientClosed);
  await cluster.advance("1m");
  expect([await watching, await syncing]).toEqual([[], expect.stringContaining("missing have not been read")]);
});

test("waiting for a cache ends with its signal", async () => {
  const informers = new InformerFactory({ client: connect() });
  informers.of(RESOURCES.pods);
  const waiting = new AbortController();
  const syncing = informers.synced({ signal: waiting.signal });
  waiting.abort();
  await expect(syncing).rejects.toThrow("pods have not been read");
});

test("an unknown option is refused", async () => {
  const client = connect();
  const maps = client.resource(RESOURCES.configMaps, "default");
  const misspelt: object = { labelselector: "a" };
  for (const call of [
    () => maps.list(misspelt),
    () => maps.watch(misspelt),
    () => maps.get("a", misspelt),
    () => new InformerFactory({ client }).of(RESOURCES.pods, misspelt),
    () => new InformerFactory({ client, ...misspelt }),
    () => new WorkQueue(misspelt),
  ])
    await expect(Promise.try<unknown, []>(call)).rejects.toThrow('has no field "labelselector"');
});

test("a fenced client sends no write to a server that is not Trimast", async () => {
  const transport = new ScriptedTransport().script({ body: { gitVersion: "v1.37.0" } }, { body: configMap("a", 1) });
  const client = new RestClient({ transport, userAgent: "test" }).withFence({ key: "default/a", acquisition: "u/1/me" });
  await expect(client.resource(RESOURCES.configMaps, "default").delete("a")).rejects.toThrow("only Trimast checks fences");
  expect(transport.requests.map(({ method }) => method)).toEqual(["GET"]);
});
