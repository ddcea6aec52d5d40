import { type ChildProcess, spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { until } from "../../kit/until.ts";
import type { Actor, Day } from "./actors.ts";

const APP = "app";
const FOLLOWED_MS = 10_000;
const FORWARDED_MS = 5_000;

/** Serves its name, and says the time in its log. */
const SCRIPT = "cd /tmp && hostname > index.html && httpd -p 8080 && while :; do date; sleep 0.5; done";
const deployment = {
  ...{ apiVersion: "apps/v1", kind: "Deployment", metadata: { name: APP } },
  spec: {
    replicas: 2,
    selector: { matchLabels: { app: APP } },
    template: {
      metadata: { labels: { app: APP } },
      spec: {
        terminationGracePeriodSeconds: 1,
        containers: [
          {
            ...{ name: "c", image: "test:1", imagePullPolicy: "Never", command: ["sh", "-c", SCRIPT] },
            readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 1 },
          },
        ],
      },
    },
  },
};

/** One that runs; the next moment a rollout may end it. */
async function somePod({ ask }: Day, round: number): Promise<string> {
  const { items } = (await ask("GET", `/api/v1/namespaces/default/pods?labelSelector=app%3D${APP}`)).json() as {
    readonly items: readonly {
      readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
      readonly status: { readonly conditions?: readonly { readonly type: string; readonly status: string }[] };
    }[];
  };
  const ready = items.filter(
    ({ metadata, status }) =>
      metadata.deletionTimestamp === undefined && status.conditions?.some(({ type, status: is }) => type === "Ready" && is === "True"),
  );
  const pod = ready[round % ready.length];
  if (pod === undefined) throw new Error("no pod is ready");
  return pod.metadata.name;
}

/** A kubectl that goes on: resolves to its first line. */
async function follow({ api }: Day, args: readonly string[]): Promise<{ readonly child: ChildProcess; readonly line: string }> {
  const child = spawn("kubectl", args, { env: { ...process.env, KUBECONFIG: api.kubeconfig }, stdio: ["ignore", "pipe", "ignore"] });
  for await (const line of createInterface({ input: child.stdout })) return { child, line };
  throw new Error(`kubectl ${args.join(" ")} ended without a word`);
}

const rollouts: Actor = {
  name: "rollouts of containers",
  everyMs: 20_000,
  async act({ ask, api }, round) {
    if (round === 0) await ask("POST", "/apis/apps/v1/namespaces/default/deployments", deployment);
    else await until("the rollout begins", () => api.kubectl("rollout", "restart", "deployment", APP));
    await until("the rollout is done", () => api.kubectl("rollout", "status", "deployment", APP, "--timeout=60s"));
  },
};

const exec: Actor = {
  name: "exec",
  everyMs: 3_000,
  async act(day, round) {
    const said = await until("a command in a pod", async () =>
      day.api.kubectl("exec", await somePod(day, round), "--", "echo", `round ${round}`),
    );
    if (said.trim() !== `round ${round}`) throw new Error(`exec answered ${said}`);
  },
};

const followedLogs: Actor = {
  name: "logs -f",
  everyMs: 5_000,
  async act(day, round) {
    const { child } = await until("a log is followed", async () =>
      follow(day, ["logs", "--follow", "--tail=5", await somePod(day, round)]),
    );
    await day.pause(FOLLOWED_MS);
    child.kill();
  },
};

const portForwards: Actor = {
  name: "port-forwards",
  everyMs: 5_000,
  async act(day, round) {
    await until("a pod answers through a port of this machine", async () => {
      const pod = await somePod(day, round);
      const { child, line } = await follow(day, ["port-forward", pod, ":8080"]);
      try {
        const port = /127\.0\.0\.1:(\d+)/.exec(line)?.[1];
        const answer = await fetch(`http://127.0.0.1:${port}/index.html`);
        if ((await answer.text()).trim() !== pod) throw new Error(`${pod} did not answer`);
        await day.pause(FORWARDED_MS);
        return true;
      } finally {
        child.kill();
      }
    });
  },
};

/** What needs pods that run. */
export const CONTAINER_ACTORS: readonly Actor[] = [rollouts, exec, followedLogs, portForwards];
