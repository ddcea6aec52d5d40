import { afterEach, describe, expect, test } from "vitest";
import { HistoryRecorder, type Recorded } from "../../../src/dashboard/recording/index.ts";
import type { Secret } from "../../../src/kube/api/index.ts";
import { utf8, utf8Text } from "../../../src/lib/base/index.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";
import { RESOURCES, startCluster, type TestCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";

const running: TestCluster[] = [];
afterEach(async () => {
  for (const c of running.splice(0)) await c.stop();
});
async function cluster(): Promise<TestCluster> {
  const started = await startCluster();
  running.push(started);
  return started;
}

async function historyOf(
  { etcd }: TestCluster,
  withSecrets = false,
  during: (records: readonly Recorded[]) => Promise<void> = async () => {},
): Promise<readonly Recorded[]> {
  const records: Recorded[] = [];
  const pause = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));
  const recorder = new HistoryRecorder({
    etcd,
    withSecrets,
    pause,
    context: () => ({}),
    nowMs: () => 0,
    write: (record) => void records.push(record),
  });
  await recorder.begin();
  await during(records);
  await recorder.stop();
  return records;
}
const put = (c: TestCluster, key: string, value: string) => c.etcd.put({}, putRequest({ key: utf8(key), value: utf8(value) }));
const linesOf = (records: readonly Recorded[]): readonly string[] =>
  records.flatMap((r) => {
    if (r.kind === "base") return [`base ${r.revision}`];
    if (r.kind !== "key" && r.kind !== "change") return [];
    const key = utf8Text(r.key);
    return key.startsWith("/x") ? [`${r.kind} ${key}=${utf8Text(r.value)} v${r.version}`] : [];
  });

describe("the store's history", () => {
  test("begins at the oldest revision that is known, and goes on", async () => {
    const c = await cluster();
    await put(c, "/x/a", "1");
    await put(c, "/x/gone", "1");
    const { header } = await put(c, "/x/a", "2");
    await put(c, "/x/a", "3");
    await c.etcd.compact({}, { kind: "compact", revision: header.revision, physical: true });
    const records = await historyOf(c, false, async (all) => {
      const { header: last } = await c.etcd.deleteRange(
        {},
        { kind: "deleteRange", key: utf8("/x/gone"), rangeEnd: new Uint8Array(), prevKv: false },
      );
      await until("the watch tells it", () => all.some((r) => r.kind === "change" && r.revision === last.revision));
    });
    expect(linesOf(records)).toEqual([
      `base ${header.revision}`,
      "key /x/a=2 v2",
      "key /x/gone=1 v1",
      "change /x/a=3 v3",
      "change /x/gone= v0",
    ]);
  });
  test("has the names of secrets' values, and the values only when they are asked for", async () => {
    const c = await cluster();
    const secrets = c.client.resource<Secret>(RESOURCES.secrets, "default");
    const stringData = { password: "hunter2" };
    const annotations = { "kubectl.kubernetes.io/last-applied-configuration": JSON.stringify({ stringData }) };
    await secrets.create({ metadata: { name: "s", annotations }, ...{ stringData } });
    await secrets.patch("s", "merge", { stringData: { token: "hunter3" } });
    const textOf = (records: readonly Recorded[]): string =>
      records.map((r) => ("value" in r ? `${utf8Text(r.key)} ${utf8Text(r.value)}` : "")).join("\n");
    const without = textOf(await historyOf(c));
    expect(without).toContain('"data":{"password":"","token":""}');
    expect(without).not.toMatch(/hunter|aHVudGVy/);
    expect(textOf(await historyOf(c, true))).toContain(Buffer.from("hunter3").toString("base64"));
  });
});
