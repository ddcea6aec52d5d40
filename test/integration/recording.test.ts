import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync, truncateSync, writeFileSync } from "node:fs";
import { get } from "node:https";
import { createServer, type Server } from "node:net";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { fromBytes, type Recorded, RecordingWriter, readRecording } from "../../src/dashboard/recording/index.ts";
import type { HistoryPage } from "../../src/dashboard/server/history/index.ts";
import type { ConfigMap, Secret } from "../../src/kube/api/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { utf8 } from "../../src/lib/base/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { RESOURCES } from "../../src/testing/cluster/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { until } from "../kit/until.ts";

const MS_MAX = 240_000;

describe("a recording of a cluster", () => {
  let at: Workshop;
  const clients: RestClient[] = [];
  const clientOf = (dataDir: string): RestClient => {
    const transport = httpsTransport(readKubeconfig(at.path(dataDir, "kubeconfig")));
    const client = new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
    clients.push(client);
    return client;
  };
  const mapsOf = (client: RestClient) => client.resource<ConfigMap>(RESOURCES.configMaps, "default");
  const valueIn = async (dataDir: string): Promise<string | undefined> => (await mapsOf(clientOf(dataDir)).get("settings")).data?.["size"];
  const replay = (...args: readonly string[]) => at.run(["replay", at.path("a.gz"), "--detach", ...args]);

  /** Anybody's rights and a webhook, which are the recorded cluster's. */
  const calls: Server = createServer((socket) => socket.destroy(new Error("nobody calls")));
  let called = 0;
  const openToAll = async (client: RestClient): Promise<void> => {
    calls.on("connection", () => called++);
    await new Promise<void>((listening) => calls.listen(0, "127.0.0.1", listening));
    const address = calls.address();
    const url = `https://127.0.0.1:${typeof address === "object" ? address?.port : 0}/`;
    const post = (path: string, body: object) => client.json({ method: "POST", path, body });
    await post("/apis/rbac.authorization.k8s.io/v1/clusterrolebindings", {
      metadata: { name: "anybody" },
      roleRef: { apiGroup: "rbac.authorization.k8s.io", kind: "ClusterRole", name: "cluster-admin" },
      subjects: [{ apiGroup: "rbac.authorization.k8s.io", kind: "User", name: "system:anonymous" }],
    });
    const rule = { apiGroups: [""], apiVersions: ["v1"], resources: ["limitranges"], operations: ["CREATE"] };
    const webhook = { name: "a.example.com", clientConfig: { url }, rules: [rule], sideEffects: "None", admissionReviewVersions: ["v1"] };
    await post("/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations", {
      metadata: { name: "outside" },
      webhooks: [webhook],
    });
  };
  const asAnybody = async (dataDir: string): Promise<number | undefined> => {
    const { server, ca } = readKubeconfig(at.path(dataDir, "kubeconfig"));
    return new Promise((answered, failed) => {
      const path = new URL("/api/v1/namespaces/default/configmaps", server);
      get(path, { ca, agent: false }, (response) => answered(response.resume().statusCode)).on("error", failed);
    });
  };

  /** Of each write of the config map. */
  const revisions: number[] = [];
  let records: readonly Recorded[] = [];
  const recorded = (): readonly Recorded[] => [...readRecording(fromBytes(readFileSync(at.path("a.gz"))))];
  const mastersUp = (all: readonly Recorded[]): number | undefined =>
    all.flatMap((one) => (one.kind === "state" && one.topic === "quorum" ? [(one.data as { readonly up: number }).up] : [])).at(-1);
  beforeAll(async () => {
    at = new Workshop();
    await at.done("up", "--detach", "--ports", "auto", "--nodes", "0", "--data-dir", at.path("live"));
    const client = clientOf("live");
    const maps = mapsOf(client);
    const write = async (size: string): Promise<void> => {
      const written = await (size === "1"
        ? maps.create({ metadata: { name: "settings" }, ...{ data: { size } } })
        : maps.patch("settings", "merge", { data: { size } }));
      revisions.push(Number(written.metadata.resourceVersion));
    };
    await client
      .resource<Secret>(RESOURCES.secrets, "default")
      .create({ metadata: { name: "key" }, ...{ stringData: { password: "hunter2" } } });
    await openToAll(client);
    await write("1");
    const recorder = spawn(process.execPath, [PROGRAM, "record", at.path("a.gz"), "--data-dir", at.path("live")], { stdio: "ignore" });
    const ended = once(recorder, "exit");
    try {
      await until("it records", () => recorded().some(({ kind }) => kind === "state"));
      // While it records, the master dies that it may be reading from.
      await at.done("kill", "leader", "--data-dir", at.path("live"));
      await until("another master takes the write", () => write("2").then(() => true));
      const isLastWrite = (one: Recorded): boolean => one.kind === "change" && one.revision === revisions[1];
      await until("both are recorded", () => recorded().some(isLastWrite) && mastersUp(recorded()) === 2);
    } finally {
      recorder.kill("SIGINT");
    }
    expect(await ended).toEqual([0, null]);
    records = recorded();
  }, MS_MAX);
  afterAll(async () => {
    for (const client of clients) client.close();
    calls.close();
    await at.close();
  });

  test("keeps the feed's states too, with the master that died", () => {
    const states = records.filter((r) => r.kind === "state");
    expect(new Set(states.map(({ topic }) => topic))).toEqual(new Set(["quorum", "store", "requests"]));
    expect(mastersUp(records)).toBe(2);
    expect(records.at(-1)?.kind).toBe("end");
  });

  test(
    "becomes a cluster as it was at the end, where the time machine shows what led there",
    async () => {
      expect(await replay("--data-dir", at.path("end"))).toMatchObject({ code: 0 });
      expect(await valueIn("end")).toBe("2");
      const client = clientOf("end");
      expect((await client.resource<Secret>(RESOURCES.secrets, "default").get("key")).data).toEqual({ password: "" });
      const { changes } = await client.json<HistoryPage>({ method: "GET", path: "/trimast/history" });
      const ofMap = changes.filter(({ name }) => name === "settings").map(({ how, revision }) => [how, revision]);
      expect(ofMap).toEqual([
        ["created", revisions[0]],
        ["changed", revisions[1]],
      ]);
      expect(at.clusterFile("end").spec).toMatchObject({ loops: [], nodes: 0, masters: [{ name: "m1" }] });
      // Who had rights there has none here, and what was called there is left alone.
      expect([await asAnybody("live"), await asAnybody("end")]).toEqual([200, 403]);
      const create = client.json({ method: "POST", path: "/api/v1/namespaces/default/limitranges", body: { metadata: { name: "a" } } });
      await expect(create).rejects.toThrow(/this cluster replays a recording and calls no other servers/);
      expect(called).toBe(0);
    },
    MS_MAX,
  );
  test(
    "becomes one as it was at an earlier revision, also when its end is missing",
    async () => {
      const bytes = readFileSync(at.path("a.gz"));
      writeFileSync(at.path("cut.gz"), bytes);
      truncateSync(at.path("cut.gz"), bytes.length - 20);
      const ended = await at.run([
        "replay",
        at.path("cut.gz"),
        "--detach",
        "--to-revision",
        String(revisions[0]),
        "--data-dir",
        at.path("then"),
      ]);
      expect(ended).toMatchObject({ code: 0, stderr: expect.stringContaining("cut.gz is cut") });
      expect(await valueIn("then")).toBe("1");
    },
    MS_MAX,
  );

  test(
    "leaves out what only the recorded cluster can read",
    async () => {
      const blocks: Uint8Array[] = [];
      const writer = new RecordingWriter((block) => blocks.push(block), { program: "test", atMs: 0, withSecrets: true });
      writer.add({ kind: "base", revision: 0 });
      writer.add({ kind: "baseEnd", keys: 0 });
      const plain = JSON.stringify({
        kind: "ConfigMap",
        apiVersion: "v1",
        metadata: { name: "a", namespace: "default", uid: "442212d4-1182-4a08-901f-690288ffdfa0" },
      });
      const values = [plain, "k8s:enc:aescbc:v1:key1:?", plain];
      for (const [i, value] of values.entries()) {
        // The second object was written before and after the cluster began to encrypt.
        const key = utf8(`/registry/configmaps/default/${i === 0 ? "a" : "b"}`);
        const created = i === 0 ? 2 : 3;
        writer.add({ kind: "change", revision: i + 2, key, value: utf8(value), created, version: i + 3 - created });
      }
      writer.end(0);
      writeFileSync(at.path("sealed.gz"), Buffer.concat(blocks));
      const ended = await at.run(["replay", at.path("sealed.gz"), "--detach", "--data-dir", at.path("sealed")]);
      expect(ended).toMatchObject({ code: 0, stderr: expect.stringContaining("1 objects are left out") });
      const { items } = await mapsOf(clientOf("sealed")).list();
      expect(items.map(({ metadata }) => metadata.name)).toEqual(["a"]);
    },
    MS_MAX,
  );

  test("is replayed into a new directory only, and up to a revision that it knows", async () => {
    expect(await replay("--data-dir", at.path("live"))).toMatchObject({ code: 1, stderr: expect.stringMatching(/TE0602 .*live exists/) });
    const late = await replay("--data-dir", at.path("late"), "--to-revision", "1000000");
    expect(late).toMatchObject({ code: 1, stderr: expect.stringMatching(/TE0604 .*it knows no revision 1000000, but 1 to \d+/) });
    at.write("text.gz", "no recording, but a text that is long enough to have a head");
    const text = await at.run(["replay", at.path("text.gz"), "--data-dir", at.path("late")]);
    expect(text).toMatchObject({ code: 1, stderr: expect.stringMatching(/TE0604 .*it does not begin as one/) });
  });
  test("ends by itself with --for", async () => {
    const ended = await at.run(["record", at.path("short.gz"), "--for", "200ms", "--data-dir", at.path("live")]);
    expect(ended).toMatchObject({ code: 0, stdout: expect.stringContaining("next: trimast replay") });
  });
  test("does not overwrite a file, and needs masters", async () => {
    const again = await at.run(["record", at.path("a.gz"), "--data-dir", at.path("live")]);
    expect(again).toMatchObject({ code: 2, stderr: expect.stringContaining("a.gz exists") });
    expect(await at.run(["record", "--data-dir", at.path("nowhere")])).toMatchObject({ stderr: expect.stringContaining("TE0201") });
  });
});
