import { afterAll, expect, onTestFinished, test } from "vitest";
import { KVService } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { Workshop } from "../kit/command-line.ts";
import { nodeOptionsWith } from "../kit/node-options.ts";
import { callUnary, connect } from "../libraries/store-calls.ts";

const at = new Workshop();
afterAll(() => at.close());

const CALL_MS_MAX = 120_000;

test("in a container of 256 MiB, clients that ask for more than that at once are slowed down, and none is cut off", async () => {
  at.write("limit.cjs", "process.constrainedMemory = () => 256 * 2 ** 20;");
  const env = { NODE_OPTIONS: nodeOptionsWith(`--require ${at.path("limit.cjs")}`) };
  await at.run(["up", "--detach", "--masters", "1", "--roles", "store", "--ports", "auto"], { env });
  const [url] = JSON.parse(at.read(".trimast/cluster.json")).spec.masters[0].clientUrls;
  const [key, value] = [Buffer.from("large"), Buffer.alloc(900_000)];
  const clients = Array.from({ length: 8 }, () => connect(url, { "grpc.enable_retries": 0 }));
  onTestFinished(() => clients.forEach((client) => void client.close()));
  for (const client of clients) await callUnary(client, KVService.put, { key, value }, CALL_MS_MAX);
  const read = async (client: (typeof clients)[number]) =>
    (await callUnary(client, KVService.range, { key }, CALL_MS_MAX)).kvs[0]?.value.length;
  const lengths = await Promise.all(clients.flatMap((client) => Array.from({ length: 40 }, () => read(client))));
  expect(new Set(lengths)).toEqual(new Set([value.length]));
});
