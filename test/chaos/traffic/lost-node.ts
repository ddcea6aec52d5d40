import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { NODE, NodeCluster, pod, WEB } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";
import { wait } from "../clients.ts";
import { ECHO_PORT, echoPod, ended, type Said, service, startClient, WEB_PORT } from "./client.ts";

export interface LostNodeOptions {
  /** Requests, each on a connection of its own. */
  readonly perSecond: number;
  readonly progress: (line: string) => void;
}
export interface LostNodeReport extends Said {
  /** From the machine's death until the service has one endpoint less. */
  readonly noticedMs: number;
  /** From then until the last request began that got no answer. */
  readonly failingMs: number;
}
/** New connections go elsewhere within this, once the endpoint is gone. */
const RECOVERED_MS_MAX = 1_000;
export const isGoodLostNode = ({ answered, failingMs, broken }: LostNodeReport): boolean =>
  answered > 0 && failingMs <= RECOVERED_MS_MAX && broken === "";
export const lostNodeReportText = ({ answered, failures, noticedMs, failingMs, echoes, broken }: LostNodeReport): string =>
  [
    `the endpoint of the lost machine was gone after ${(noticedMs / 1_000).toFixed(1)} s; requests failed for ${failingMs} ms more`,
    `${answered} requests were answered, ${failures.length} were not; ${echoes} echoes`,
    ...(failingMs > RECOVERED_MS_MAX ? [`FAILED  the last one: ${failures.at(-1)?.why}`] : []),
    ...(broken === "" ? [] : [`BROKEN  the connection that stays: ${broken}`]),
  ].join("\n");

const [LOST, OTHER] = ["lost", "other"];
/** Long enough to see that requests go on. */
const AFTER_MS = 5_000;
const NOTICED_MS_MAX = 180_000;

/** Three machines with a node each, and pods of a service on all of them. One machine dies, with all that runs there. */
export async function runLostNodeChaos({ perSecond, progress }: LostNodeOptions): Promise<LostNodeReport> {
  const cluster = await NodeCluster.start({ up: ["--listen", NODE] });
  let isLost = false;
  try {
    await cluster.join(LOST, "10.79.0.3");
    await cluster.join(OTHER, "10.79.0.4");
    const nodes = (await cluster.kubectl("get", "nodes", "-o", "jsonpath={.items[*].metadata.name}")).split(" ");
    const webs = nodes.map((nodeName) => pod(`web-${nodeName}`, WEB, { labels: { app: "web" }, spec: { nodeName } }));
    await cluster.apply(...webs, service("web", WEB_PORT, 8_080), echoPod({ nodeName: OTHER }), service("echo", ECHO_PORT, ECHO_PORT));
    await cluster.kubectl("wait", "--for=condition=Ready", "pod", "--all");
    const endpoints = await watchEndpoints(cluster, nodes.length);
    const client = await startClient(cluster, perSecond);
    await wait(AFTER_MS);
    progress("a machine dies");
    const diedMs = Date.now();
    isLost = true;
    await cluster.lose(LOST);
    const goneMs = await endpoints.gone;
    progress("its endpoint is gone");
    await wait(AFTER_MS);
    const said = await ended(client);
    const lastMs = Math.max(goneMs, ...said.failures.map(({ atMs }) => atMs));
    return { ...said, noticedMs: goneMs - diedMs, failingMs: lastMs - goneMs };
  } finally {
    // Its pods could not end without it.
    if (isLost) await cluster.recover(LOST);
    await cluster.stop();
  }
}

/** `gone`: when the endpoint of the lost machine is not ready any more. Others may be slow for a moment, too. */
async function watchEndpoints(cluster: NodeCluster, count: number): Promise<{ readonly gone: Promise<number> }> {
  // kubectl can evaluate a template with `range` only once, and then ends the watch without an error.
  const path = 'jsonpath={.endpoints[?(@.conditions.ready==true)].nodeName}{"\\n"}';
  const flags = ["-l", "kubernetes.io/service-name=web", "--watch", "-o", path];
  const [program = "", ...args] = cluster.inside("kubectl", "--kubeconfig", cluster.kubeconfig, "get", "endpointslices", ...flags);
  const watch = spawn(program, args, { stdio: ["ignore", "pipe", "inherit"] });
  let ready: readonly string[] = [];
  let goneMs: number | undefined;
  // kubectl writes each field by itself, so a chunk can end within a line.
  createInterface({ input: watch.stdout }).on("line", (line) => {
    const now = line.split(" ");
    if (ready.includes(LOST) && !now.includes(LOST)) goneMs ??= Date.now();
    ready = now;
  });
  await until("all endpoints are ready", () => ready.length === count);
  return { gone: until("the endpoint is gone", () => goneMs, NOTICED_MS_MAX).finally(() => watch.kill()) };
}
