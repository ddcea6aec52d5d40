// A user's program, which the journey copies into its project and starts in the environment under test.
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { get } from "node:https";
import { setTimeout as sleep } from "node:timers/promises";

const LOOKS_MAX = 1_200;
const LOOK_MS = 100;

async function until(what, look) {
  let last;
  for (let looks = 0; looks < LOOKS_MAX; looks++) {
    last = await look().catch((error) => error);
    if (last === true) return;
    await sleep(LOOK_MS);
  }
  throw new Error(`timed out until ${what}: ${last instanceof Error ? last.message : JSON.stringify(last)}`);
}

async function withResource(name, work) {
  const { connectCluster, RESOURCES } = await import("trimast/client");
  const client = await connectCluster();
  await work(client.resource(RESOURCES[name], "default")).finally(() => client.close());
}

const create = (resource, object) =>
  until("it is created", () =>
    resource.create(object).then(
      () => true,
      (error) => /already exists/.test(error.message) || error,
    ),
  );

const VERBS = {
  /** The container is that of a hollow node, or of the test's image. */
  rollout: (container) =>
    withResource("deployments", async (deployments) => {
      const labels = { app: "web" };
      const template = { metadata: { labels }, spec: { terminationGracePeriodSeconds: 0, containers: [JSON.parse(container)] } };
      await create(deployments, { metadata: { name: "web" }, spec: { replicas: 1, selector: { matchLabels: labels }, template } });
      await until("the pod is ready", () => deployments.get("web").then(({ status }) => status?.readyReplicas === 1 || status));
    }),
  /** An operator for `try`, which keeps one ConfigMap. */
  operator: () =>
    withResource("configMaps", async (maps) => {
      await create(maps, { metadata: { name: "kept" } });
      await sleep(LOOKS_MAX * LOOK_MS);
    }),
  arguments: (...args) => withResource("configMaps", (maps) => maps.list().then(() => console.log(JSON.stringify(args)))),
  ready: (port, caFile) =>
    until(
      "the API server is ready",
      () =>
        new Promise((resolve, reject) => {
          const options = { agent: false, ca: readFileSync(caFile), headers: { authorization: "Bearer admin" } };
          get(`https://127.0.0.1:${port}/readyz`, options, (response) => resolve(response.resume().statusCode === 200)).on("error", reject);
        }),
    ),
  /** Refuses each request, and writes its target to the file. */
  proxy(port, file) {
    const refuse = (request, socket) => {
      appendFileSync(file, `${request.url}\n`);
      socket.on("error", () => {}).end("HTTP/1.1 403 Forbidden\r\n\r\n");
    };
    const server = createServer((request) => refuse(request, request.socket)).on("connect", refuse);
    server.listen(Number(port), "127.0.0.1", () => writeFileSync(file, ""));
  },
};

const [verb, ...args] = process.argv.slice(2);
await VERBS[verb](...args);
