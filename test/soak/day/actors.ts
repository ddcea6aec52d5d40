import { randomUUID } from "node:crypto";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { FEED_PROTOCOL, packed } from "../../../src/dashboard/server/feed/index.ts";
import type { Answer, TestApi } from "../../kit/api.ts";
import { TestDashboard } from "../../kit/dashboard.ts";
import { until } from "../../kit/until.ts";
import { isOpen, type WebSocketClient, webSocket } from "../../kit/upgrades.ts";

/** A request of an actor's; what a cluster without a leader refuses is tried again. */
export type Ask = (method: string, path: string, body?: object) => Promise<Answer>;
export interface Day {
  readonly api: TestApi;
  readonly ask: Ask;
  pause(ms: number): Promise<void>;
}
/** What happens in a cluster that is in use. Rounds begin at the given distance, and may overlap. */
export interface Actor {
  readonly name: string;
  readonly everyMs: number;
  act(day: Day, round: number): Promise<void>;
}

const NAMESPACE = "/api/v1/namespaces/default";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
const LEASES = "/apis/coordination.k8s.io/v1/namespaces/default/leases";
const HOLDERS = 20;
const WATCH_MS = 10_000;
const PAGE_MS = 60_000;

/** Where a node runs containers, hollow ones take only pods that ask for them. */
const ON_HOLLOW_NODES = { nodeSelector: { "trimast.dev/hollow": "true" }, tolerations: [{ key: "trimast.dev/hollow" }] };
const podOf = (app: string, image: string, more: object = {}) => ({
  metadata: { labels: { app } },
  spec: { containers: [{ name: "c", image }], ...ON_HOLLOW_NODES, ...more },
});

const rollout: Actor = {
  name: "rollouts",
  everyMs: 1_600,
  async act({ ask }, round) {
    const name = `web-${round}`;
    const path = `${DEPLOYMENTS}/${name}`;
    const spec = (image: string) => ({ replicas: 3, selector: { matchLabels: { app: name } }, template: podOf(name, image) });
    const isDone = async (): Promise<boolean> => {
      const { metadata, status } = (await ask("GET", path)).json() as {
        readonly metadata: { readonly generation: number };
        readonly status: Readonly<Record<string, number>>;
      };
      return status["observedGeneration"] === metadata.generation && status["updatedReplicas"] === 3 && status["readyReplicas"] === 3;
    };
    await ask("POST", DEPLOYMENTS, { metadata: { name }, spec: spec("example/web:1") });
    await until(`${name} runs`, isDone);
    const { metadata } = (await ask("GET", path)).json() as { readonly metadata: object };
    const changed = { metadata: { ...metadata, resourceVersion: undefined }, spec: spec("example/web:2") };
    await ask("PUT", path, changed);
    await until(`${name} is changed`, isDone);
    await ask("DELETE", path);
  },
};

const job: Actor = {
  name: "jobs",
  everyMs: 5_000,
  async act({ ask }, round) {
    const template = podOf("job", "example/job:1", { restartPolicy: "Never" });
    const spec = { completions: 2, parallelism: 2, ttlSecondsAfterFinished: 5, template };
    await ask("POST", "/apis/batch/v1/namespaces/default/jobs", { metadata: { name: `job-${round}` }, spec });
  },
};

const cronJob: Actor = {
  name: "cron jobs",
  everyMs: 3_600_000,
  async act({ ask }, round) {
    const jobTemplate = { spec: { template: podOf("cron", "example/job:1", { restartPolicy: "Never" }) } };
    const spec = { schedule: "* * * * *", successfulJobsHistoryLimit: 1, jobTemplate };
    await ask("POST", "/apis/batch/v1/namespaces/default/cronjobs", { metadata: { name: `cron-${round}` }, spec });
  },
};

const leases: Actor = {
  name: "leases",
  everyMs: 2_000,
  async act({ ask }, round) {
    const renewTime = new Date().toISOString().replace("Z", "000Z");
    for (let i = 0; i < HOLDERS; i++) {
      const body = { metadata: { name: `holder-${i}` }, spec: { holderIdentity: `round-${round}`, leaseDurationSeconds: 15, renewTime } };
      const { code } = await ask("PUT", `${LEASES}/holder-${i}`, body);
      if (code === 404) await ask("POST", LEASES, body);
    }
  },
};

const events: Actor = {
  name: "events",
  everyMs: 100,
  async act({ ask }, round) {
    const involvedObject = { apiVersion: "v1", kind: "Pod", namespace: "default", name: `web-${round}`, uid: randomUUID() };
    const at = new Date().toISOString().replace(/\.\d+/, "");
    await ask("POST", `${NAMESPACE}/events`, {
      metadata: { name: `seen-${round}.${Date.now().toString(16)}` },
      ...{ involvedObject, reason: "Seen", message: "what a program of the user's noticed", type: "Normal", count: 1 },
      ...{ source: { component: "app" }, firstTimestamp: at, lastTimestamp: at },
    });
  },
};

const watchers: Actor = {
  name: "watchers",
  everyMs: 1_000,
  async act({ api, pause }, round) {
    const kind = ["pods", "events", "configmaps", "endpoints"][round % 4];
    const watch = api.watch(`/api/v1/${kind}?watch=1`);
    await Promise.race([watch.ended, pause(WATCH_MS)]);
    watch.close();
  },
};

/** Hollow pods say that nothing runs there: the way to the node is the same. */
const logs: Actor = {
  name: "logs",
  everyMs: 2_000,
  async act({ ask }) {
    const { items } = (await ask("GET", `${NAMESPACE}/pods?limit=5`)).json() as {
      readonly items?: readonly { metadata: { name: string } }[];
    };
    for (const { metadata } of items ?? []) await ask("GET", `${NAMESPACE}/pods/${metadata.name}/log`);
  },
};

async function openPage(api: TestApi): Promise<WebSocketClient> {
  const page = new TestDashboard(api.directory);
  const link = dashboardLink(api.directory)?.split("#")[1] ?? "";
  const { cookie = "", "x-trimast-page": secret } = await page.signIn({ link });
  const socket = await webSocket(new URL("/feed", page.url).href, {}, [FEED_PROTOCOL, `page.${secret}`], { cookie, origin: page.url });
  isOpen(socket);
  return socket;
}

const dashboard: Actor = {
  name: "an open dashboard",
  everyMs: PAGE_MS,
  async act({ api, pause }) {
    const socket = await until("the page is open", () => openPage(api));
    const topics = ["quorum", "store", "requests"] as const;
    for (const [id, topic] of topics.entries()) socket.send(packed({ op: "open", id, topic, args: {} }));
    const path = "/api/v1/pods?watch=1";
    socket.send(packed({ op: "open", id: topics.length, topic: "get", args: { path } }));
    await pause(PAGE_MS);
    socket.close();
  },
};

export const ACTORS: readonly Actor[] = [rollout, job, cronJob, leases, events, watchers, logs, dashboard];
