// Tier change: it starts a whole API server.
import { expect, onTestFinished, test, vi } from "vitest";
import { CONSISTENCY_FIRST_MS } from "../../../../src/control-plane/apiserver/storage/limits.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { openInMemory } from "../../../../src/master/memory/index.ts";
import { putRequest } from "../../../../src/store/etcd/api/index.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

test("a running server finds an object that its cache has lost, serves it again, and makes its watchers list again", async () => {
  const store = await openInMemory();
  const watch = store.api.watch.bind(store.api);
  store.api.watch = (context, sink) =>
    watch(context, {
      closed: (error) => sink.closed(error),
      deliver: (response) => sink.deliver({ ...response, events: response.events.filter(({ kv }) => !utf8Text(kv.key).endsWith("/lost")) }),
    });
  const clock = createNodeClock();
  const timers = vi.spyOn(clock, "after");
  const at = await openSecureApi({ etcd: store.api, clock });
  onTestFinished(() => at.stop().then(() => store.stop()));
  const checks = timers.mock.calls.filter(([ms]) => ms === CONSISTENCY_FIRST_MS);
  const client = at.as("root", ["system:masters"]);
  const maps = client.resource(RESOURCES.configMaps, "default");
  await maps.create({ metadata: { name: "lost" } });
  const { items, resourceVersion } = await maps.list();
  expect(items).toEqual([]);
  const events = await maps.watch({ resourceVersion });
  const ended = events[Symbol.asyncIterator]()
    .next()
    .catch((error) => error);

  for (const [, run] of checks) run();
  expect(JSON.stringify(await ended)).toContain('"code":410');
  await until("the object is served", () => maps.get("lost"));
  const metrics = await client.text({ method: "GET", path: "/metrics" });
  expect(metrics).toContain('apiserver_storage_consistency_checks_total{group="",resource="configmaps",status="failure"} 1');
});

test("a stored value that cannot be decoded fails the watches of its resource, and the server still starts and serves the others", async () => {
  const store = await openInMemory();
  const put = (key: string) => store.api.put({}, putRequest({ key: utf8(`/registry/${key}`), value: utf8("damaged") }));
  await put("apiextensions.k8s.io/customresourcedefinitions/damaged");
  const at = await openSecureApi({ etcd: store.api });
  onTestFinished(() => at.stop().then(() => store.stop()));
  const client = at.as("root", ["system:masters"]);
  const maps = client.resource(RESOURCES.configMaps, "default");
  const events = await maps.watch({ resourceVersion: (await maps.list()).resourceVersion });
  await put("configmaps/default/damaged");
  await put("ipaddresses/10.96.0.9");
  const ended = await events[Symbol.asyncIterator]()
    .next()
    .catch((error) => error);
  expect(JSON.stringify(ended)).toContain('"code":500');
  await client.resource(RESOURCES.secrets, "default").create({ metadata: { name: "served" } });
  expect((await client.resource(RESOURCES.secrets, "default").list()).items).toHaveLength(1);
});
