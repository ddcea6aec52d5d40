// Tier change: it is cheap for its folder.
import { afterAll, beforeAll, expect, test } from "vitest";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { TestCluster } from "../kit/masters.ts";
import { freePorts } from "../kit/ports.ts";

/** A client whose first endpoint is away finds the next one, whatever it asks for. */

let cluster: TestCluster;
let api: RemoteEtcd;
beforeAll(async () => {
  cluster = await TestCluster.start(1);
  const [dead] = await freePorts(1);
  api = new RemoteEtcd({ endpoints: [`http://127.0.0.1:${dead}`, cluster.endpoints] });
});
afterAll(async () => {
  api?.close();
  await cluster?.stop();
});
const key = Buffer.from("a");

test("a backup", async () => {
  let bytes = 0;
  for await (const { blob } of api.snapshot({})) bytes += blob.length;
  expect(bytes).toBeGreaterThan(0);
});

test("a watch", async () => {
  const fresh = new RemoteEtcd({ endpoints: [`http://127.0.0.1:${(await freePorts(1))[0]}`, cluster.endpoints] });
  const seen = new Promise<number>((resolve, reject) => {
    const stream = fresh.watch(
      {},
      { deliver: (response) => response.events.length > 0 && resolve(response.events.length), closed: reject },
    );
    stream.create({
      ...rangeRequest({ key }),
      startRevision: 1,
      progressNotify: false,
      prevKv: false,
      filters: [],
      fragment: false,
      watchId: 0,
    } as never);
  });
  await api.put({}, putRequest({ key, value: key }));
  expect(await seen).toBe(1);
  fresh.close();
});

test("reads and writes", async () => {
  await api.put({}, putRequest({ key, value: key }));
  expect((await api.range({}, rangeRequest({ key }))).count).toBe(1);
});
