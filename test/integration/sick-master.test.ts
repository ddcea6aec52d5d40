import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import {
  ApiServers,
  httpsTransport,
  isAlreadyExists,
  isNotFound,
  type Lease,
  RestClient,
  readKubeconfig,
} from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { insist, unless } from "../chaos/loops/workload.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";
import { serveWebhook } from "../kit/webhook.ts";

const NAMES = ["m1", "m2", "m3"];
const NAMESPACE = "/api/v1/namespaces/default";
const LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-scheduler";
const WEBHOOKS = "/apis/admissionregistration.k8s.io/v1/validatingwebhookconfigurations";
const CONNECTIONS = 20;
/** A shorter pause does not count as one: clients do not give up on a master that soon. */
const PAUSE_MS = 300;

/** A signal takes effect when its process runs next. Until then another thread may accept a connection, whose request would never end. */
async function pause(pid: number): Promise<void> {
  process.kill(pid, "SIGSTOP");
  await until("it is stopped", () => execFileSync("ps", ["-o", "state=", "-p", `${pid}`], { encoding: "utf8" }).startsWith("T"));
}

describe.skipIf(process.platform === "win32")("a master that runs but cannot serve", () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await TestApi.start(3, { loops: true, nodes: 1 });
  });
  afterAll(() => api.stop());

  const serverOf = (name: string): string => api.servers[NAMES.indexOf(name)] as string;
  const get = (server: string, path: string) => api.requestAt(server, "GET", path, undefined, {});
  const holder = async (): Promise<string | undefined> =>
    ((await api.request("GET", LEASE)).json() as unknown as Lease).spec?.holderIdentity || undefined;
  const allServe = () =>
    until("all serve", async () => (await Promise.all(api.servers.map((s) => get(s, NAMESPACE)))).every(({ code }) => code === 200));
  const pidOf = (name: string): number => {
    const { masters } = JSON.parse(readFileSync(join(api.directory, "cluster.json"), "utf8")) as {
      masters: { name: string; pid: number }[];
    };
    return masters.find((master) => master.name === name)?.pid as number;
  };
  const clientAt = (servers: ApiServers): RestClient => {
    const transport = httpsTransport({ ...readKubeconfig(api.kubeconfig), servers });
    return new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
  };
  async function runPod(name: string): Promise<void> {
    const pod = { apiVersion: "v1", kind: "Pod", metadata: { name }, spec: { containers: [{ name: "c", image: "pause" }] } };
    await until("the pod is made", async () => [201, 409].includes((await api.request("POST", `${NAMESPACE}/pods`, pod)).code));
    await until("it runs", async () => (await api.request("GET", `${NAMESPACE}/pods/${name}`)).text.includes('"phase":"Running"'));
  }

  test("each master names itself on request, and no silent leader while all are healthy", async () => {
    const readNames = async (name: string, headers: Record<string, string>) => {
      const response = await api.requestAt(serverOf(name), "GET", "/readyz", undefined, headers);
      return [response.headers["trimast-master"], response.headers["trimast-silent-leader"]];
    };
    await until("m2 suspects no leader", async () => (await readNames("m2", { "trimast-master": "?" }))[1] === undefined);
    expect([(await readNames("m2", { "trimast-master": "?" }))[0], await readNames("m2", {})]).toEqual(["m2", [undefined, undefined]]);
  });

  test("cut off, it leaves its clients and its loops to the others, and later accepts at the shared address again", async () => {
    await allServe();
    const sick = await until("the scheduler runs", holder);
    const client = clientAt(new ApiServers(serverOf(sick)));
    const events = await client.resource(RESOURCES.namespaces).watch({ resourceVersion: "0" });
    await api.trimast("partition", sick);
    // The watch must end without an error.
    for await (const _ of events);
    client.close();
    const refused = await get(serverOf(sick), NAMESPACE);
    expect([refused.code, refused.headers["retry-after"], refused.headers["trimast-aside"]]).toEqual([503, "1", "true"]);
    expect((await get(serverOf(sick), "/readyz")).code).toBe(500);
    for (let i = 0; i < CONNECTIONS; i++) expect((await get(api.access.server, NAMESPACE)).code).toBe(200);
    await until("another master has the scheduler", async () => ![sick, undefined].includes(await holder()));
    await runPod("while-cut-off");

    await api.trimast("heal");
    await allServe();
    const others = NAMES.filter((name) => name !== sick).map(pidOf);
    try {
      await Promise.all(others.map(pause));
      const isSick = async (): Promise<boolean> => (await get(api.access.server, "/readyz")).code === 500;
      await until("it has no quorum", isSick);
      expect((await get(api.access.server, "/api/v1/namespaces?resourceVersion=0")).code).toBe(200);
    } finally {
      for (const pid of others) process.kill(pid, "SIGCONT");
    }
  }, 180_000);

  test("paused, it is left by a client that knows the others", async () => {
    await allServe();
    const servers = new ApiServers(serverOf("m1"), api.servers);
    const client = clientAt(servers);
    await client.json({ method: "GET", path: NAMESPACE });
    const paused = NAMES[api.servers.indexOf(servers.current)] as string;
    try {
      await pause(pidOf(paused));
      await client.json({ method: "GET", path: NAMESPACE });
      expect(servers.current).not.toBe(serverOf(paused));
      await runPod("while-paused");
    } finally {
      process.kill(pidOf(paused), "SIGCONT");
      client.close();
    }
  }, 180_000);

  test("paused, it does not store a create whose client has left: the object that was deleted meanwhile stays deleted", async () => {
    await allServe();
    const client = clientAt(new ApiServers(serverOf("m1"), api.servers));
    const maps = client.resource(RESOURCES.configMaps, "default");
    const create = () => maps.create({ metadata: { name: "late" } });
    await maps.list();
    try {
      await pause(pidOf("m1"));
      await expect(create()).rejects.toMatchObject({ code: "ECONNRESET" });
      await insist("another master stores it", () => create().catch(unless(isAlreadyExists)));
      await insist("another master deletes it", () => maps.delete("late").catch(unless(isNotFound)));
    } finally {
      process.kill(pidOf("m1"), "SIGCONT");
      client.close();
    }
    // The late create would be in the log before a write that the same master has received after it.
    await until("it writes again", async () => {
      const { code } = await api.requestAt(serverOf("m1"), "POST", `${NAMESPACE}/configmaps`, { metadata: { generateName: "after-" } }, {});
      return code === 201;
    });
    expect((await get(serverOf("m1"), `${NAMESPACE}/configmaps/late`)).code).toBe(404);
  }, 180_000);

  /** Sends the body, and resolves when it has left this process. */
  function post(protocol: Pick<typeof http, "request">, url: string, agent: http.Agent, body: unknown): Promise<void> {
    const options = { method: "POST", agent, headers: { "content-type": "application/json" } };
    const request = protocol.request(url, options, (response) => response.resume());
    return new Promise((resolve) => request.on("error", () => {}).end(JSON.stringify(body), resolve));
  }
  async function whilePaused(name: string, act: () => Promise<void>): Promise<void> {
    try {
      await pause(pidOf(name));
      await act();
      await sleep(PAUSE_MS);
    } finally {
      process.kill(pidOf(name), "SIGCONT");
    }
  }

  test("paused, it does not store a create that a webhook allowed after its client had left", async () => {
    await allServe();
    let allow: (() => void) | undefined;
    const webhook = await serveWebhook(async ({ body }) => {
      const { request, ...review } = body as { request: { name: string; uid: string } };
      if (request.name === "reviewed") {
        await new Promise<void>((resolve) => {
          allow = resolve;
        });
      }
      return { ...review, response: { uid: request.uid, allowed: true } };
    });
    const { url, caBundle } = webhook;
    const rules = [{ operations: ["CREATE"], apiGroups: [""], apiVersions: ["v1"], resources: ["configmaps"] }];
    const hook = { name: "a.example.com", sideEffects: "None", admissionReviewVersions: ["v1"], rules, clientConfig: { url, caBundle } };
    const createAtM1 = async () =>
      (await api.requestAt(serverOf("m1"), "POST", `${NAMESPACE}/configmaps`, { metadata: { generateName: "after-" } }, {})).code === 201;
    const agent = new https.Agent({ ca: api.access.ca, cert: api.access.cert, key: api.access.key });
    try {
      await api.request("POST", WEBHOOKS, { metadata: { name: "holds" }, webhooks: [hook] });
      await until("m1 calls the webhook", async () => (await createAtM1()) && webhook.asked.length > 0);
      await post(https, `${serverOf("m1")}${NAMESPACE}/configmaps`, agent, { metadata: { name: "reviewed" } });
      const release = await until("the webhook holds the create", () => allow);
      await whilePaused("m1", async () => {
        release();
        await sleep(PAUSE_MS);
        agent.destroy();
      });
      await until("it writes again", createAtM1);
      expect((await get(serverOf("m1"), `${NAMESPACE}/configmaps/reviewed`)).code).toBe(404);
    } finally {
      agent.destroy();
      await api.request("DELETE", `${WEBHOOKS}/holds`);
      await webhook.stop();
    }
  }, 180_000);

  test("paused, it does not store a put that waited at the store's port until its client left", async () => {
    await allServe();
    const gateway = `${api.stores[0]}/v3/kv`;
    const call = (method: string, key: string) =>
      fetch(`${gateway}/${method}`, { method: "POST", body: JSON.stringify({ key: btoa(key) }) });
    const agent = new http.Agent({ keepAlive: true });
    await post(http, `${gateway}/put`, agent, { key: btoa("first") });
    await until("the connection is idle", () => Object.keys(agent.freeSockets).length > 0);
    await whilePaused("m1", async () => {
      await post(http, `${gateway}/put`, agent, { key: btoa("late") });
      agent.destroy();
    });
    await until("it writes again", async () => (await call("put", "after")).ok);
    expect(await (await call("range", "late")).json()).not.toHaveProperty("kvs");
  }, 180_000);

  test("stopped without a quorum, it ends its watches cleanly, although it cannot release its Leases", async () => {
    await allServe();
    const name = await until("a master runs the scheduler", holder);
    await api.trimast("kill", ...NAMES.filter((other) => other !== name));
    const { ca, cert, key } = api.access;
    const [response] = await once(
      https.get(`${serverOf(name)}/api/v1/namespaces?watch=1&resourceVersion=0`, { ca, cert, key, agent: false }),
      "response",
    );
    process.kill(pidOf(name), "SIGTERM");
    expect((await response.toArray()).join("")).toContain('"ADDED"');
  });
});

test.skipIf(process.platform === "win32")("a ready master names the paused leader that it has replaced", async () => {
  // With this election timeout, the suspicion comes first even on a busy machine.
  const spec = { store: { electionTimeout: "10s", earlySuspicion: true } };
  using folder = mkdtempDisposableSync(join(tmpdir(), "trimast-suspicion-"));
  const config = join(folder.path, "cluster.yaml");
  writeFileSync(config, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
  const api = await TestApi.start(3, { up: ["--config", config] });
  onTestFinished(() => api.stop());
  const leader = await until("there is a leader", async () => {
    const { members } = JSON.parse(await api.trimast("status", "-o", "json")) as { members: { name: string; role: string }[] };
    return members.find(({ role }) => role === "leader")?.name;
  });
  const survivor = api.servers[NAMES.findIndex((name) => name !== leader)] as string;
  const untilNamed = (name: string | undefined) =>
    until(`the silent leader is ${name}`, async () => {
      const { code, headers } = await api.requestAt(survivor, "GET", "/readyz", undefined, { "trimast-master": "?" });
      return code === 200 && headers["trimast-silent-leader"] === name;
    });
  await api.trimast("pause", leader);
  await untilNamed(leader).finally(() => api.trimast("resume", leader));
  await untilNamed(undefined);
});
