import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { type NodeCluster, pod } from "../../kit/node-cluster.ts";
import { until } from "../../kit/until.ts";

/** What became of the requests. */
export interface Said {
  readonly answered: number;
  readonly failures: readonly { readonly atMs: number; readonly why: string }[];
  readonly echoes: number;
  readonly broken: string;
}
export const [WEB_PORT, ECHO_PORT] = [80, 7];

export const service = (name: string, port: number, targetPort: number): object => ({
  apiVersion: "v1",
  kind: "Service",
  metadata: { name },
  spec: { selector: { app: name }, ports: [{ port, targetPort }] },
});

export const echoPod = (spec: object = {}): object =>
  pod("echo", { command: ["nc", "-ll", "-p", `${ECHO_PORT}`, "-e", "cat"] }, { labels: { app: "echo" }, spec });

/** Asks the service `web` again and again, and keeps one connection to `echo`. */
export async function startClient(cluster: NodeCluster, perSecond: number): Promise<ChildProcess> {
  const addressOf = (name: string): Promise<string> => cluster.kubectl("get", "service", name, "-o", "jsonpath={.spec.clusterIP}");
  const [web, other] = [await addressOf("web"), await addressOf("echo")];
  await until("the service answers", () => cluster.on("node", "busybox", "wget", "-q", "-O", "-", `http://${web}`));
  const script = resolve("test/chaos/traffic/client.mjs");
  const args = [web, WEB_PORT, other, ECHO_PORT, perSecond].map(String);
  const [program = "", ...rest] = cluster.inside(process.execPath, script, ...args);
  return spawn(program, rest, { stdio: ["pipe", "pipe", "inherit"] });
}
export async function ended(client: ChildProcess): Promise<Said> {
  let text = "";
  client.stdout?.on("data", (part: Buffer) => (text += part.toString()));
  const gone = new Promise((done) => client.once("close", done));
  client.stdin?.end();
  await gone;
  return JSON.parse(text) as Said;
}
