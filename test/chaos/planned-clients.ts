// These clients call steadily during planned stops. None repeats a call that may have been sent, so every failure is counted.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import * as http from "node:http";
import * as https from "node:https";
import { createInterface } from "node:readline";
import { setTimeout as sleep } from "node:timers/promises";
import * as grpc from "@grpc/grpc-js";
import { parse } from "yaml";
import { KVService } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { installClient } from "../libraries/install.ts";
import { GO, JAVA, PYTHON } from "../libraries/subjects.ts";

const PAUSE_MS = 20;
const CALL_MS_MAX = 30_000;
const WATCH_SECONDS = 3;

export interface ClientReport {
  readonly calls: number;
  readonly errors: Readonly<Record<string, number>>;
  /** Only the Go clients compare their watches with their writes. */
  readonly events?: number;
  readonly storedTwice?: number;
  readonly lostEvents?: number;
}

export interface Client {
  readonly name: string;
  /** Resolves when the client calls. The function that it returns ends the client. */
  start(): Promise<() => Promise<ClientReport>>;
}

const PROGRAMS = { "steady-go": GO, "steady-python": PYTHON, "steady-java": JAVA };

/** `wrapper` is a command that runs the client on another machine. */
export function programClient(program: keyof typeof PROGRAMS, args: readonly string[], wrapper: readonly string[] = []): Client {
  const name = program === "steady-go" ? `${program} ${args[0]}` : program;
  const start: Client["start"] = async () => {
    const [command = "", ...allArgs] = [...wrapper, ...installClient({ name: program, ...PROGRAMS[program] }), ...args];
    const child = spawn(command, allArgs, { stdio: ["pipe", "pipe", "ignore"] });
    const lines = createInterface({ input: child.stdout })[Symbol.asyncIterator]();
    if ((await lines.next()).value !== "ready") throw new Error(`${name} did not start`);
    return async () => {
      child.stdin.end();
      return JSON.parse((await lines.next()).value ?? "");
    };
  };
  return { name, start };
}

function loopClient(name: string, call: (count: number) => Promise<unknown>, close: () => void = () => {}): Client {
  const start: Client["start"] = async () => {
    const report = { calls: 0, errors: {} as Record<string, number> };
    const ended = new AbortController();
    const run = async (): Promise<void> => {
      for (; !ended.signal.aborted; await sleep(PAUSE_MS))
        await call(report.calls++).catch(({ message }: Error) => {
          report.errors[message] = (report.errors[message] ?? 0) + 1;
        });
    };
    const running = run();
    return async () => {
      ended.abort();
      await running.finally(close);
      return report;
    };
  };
  return { name, start };
}

function grpcJsClient(endpoints: readonly string[]): Client {
  const target = `ipv4:${endpoints.map((url) => new URL(url).host).join()}`;
  const client = new grpc.Client(target, grpc.credentials.createInsecure(), {
    "grpc.service_config": JSON.stringify({ loadBalancingConfig: [{ round_robin: {} }] }),
    "grpc.enable_http_proxy": 0,
  });
  const request = Buffer.from(KVService.put.request.bytes({ key: Buffer.from("grpc-js") }));
  const asIs = (bytes: Buffer): Buffer => bytes;
  const put = (): Promise<void> =>
    new Promise((resolve, reject) => {
      const [metadata, options] = [new grpc.Metadata({ waitForReady: true }), { deadline: Date.now() + CALL_MS_MAX }];
      client.makeUnaryRequest(KVService.put.path, asIs, asIs, request, metadata, options, (error) => (error ? reject(error) : resolve()));
    });
  return loopClient("grpc-js", put, () => client.close());
}

async function send(url: string, options: https.RequestOptions, body?: string): Promise<void> {
  const request = (url.startsWith("https:") ? https : http).request(url, { ...options, signal: AbortSignal.timeout(CALL_MS_MAX) });
  const [response] = (await once(request.end(body), "response")) as [http.IncomingMessage];
  await response.toArray();
  if ((response.statusCode ?? 0) >= 300) throw new Error(`status ${response.statusCode}`);
}

/** A connection that was never established has carried no request, so the client moves on to the next endpoint. */
function gatewayClient(endpoints: readonly string[], keepAlive: boolean): Client {
  const agent = new http.Agent({ keepAlive });
  let current = 0;
  const put = async (): Promise<void> => {
    for (let refusals = 0; ; refusals++, current++) {
      try {
        return await send(`${endpoints[current % endpoints.length]}/v3/kv/put`, { agent, method: "POST" }, '{"key":"aHR0cA=="}');
      } catch (error) {
        if ((error as NodeJS.ErrnoException).syscall !== "connect" || refusals === endpoints.length) throw error;
      }
    }
  };
  return loopClient(`HTTP/1.1 store, ${keepAlive ? "kept" : "new"} connections`, put, () => agent.destroy());
}

function apiClient(kubeconfig: string, way: "kept connections" | "new connections" | "watches"): Client {
  const { clusters, users } = parse(readFileSync(kubeconfig, "utf8"));
  const [{ cluster }, { user }] = [clusters[0], users[0]];
  const [ca, cert, key] = [cluster["certificate-authority-data"], user["client-certificate-data"], user["client-key-data"]].map((data) =>
    Buffer.from(data, "base64"),
  );
  const agent = new https.Agent({ keepAlive: way !== "new connections", maxSockets: 1, ca, cert, key });
  const namespaces = `${cluster.server}/api/v1/namespaces`;
  const patch = { agent, method: "PATCH", headers: { "content-type": "application/merge-patch+json" } };
  const write = (count: number) => send(`${namespaces}/default`, patch, JSON.stringify({ metadata: { labels: { count: `${count}` } } }));
  // A write or another watch follows each watch on the same connection.
  const watch = () => send(`${namespaces}?watch=1&timeoutSeconds=${WATCH_SECONDS}&fieldSelector=metadata.name=none`, { agent });
  return loopClient(
    `HTTP/1.1 API, ${way}`,
    (count) => (way === "watches" && count % 3 > 0 ? watch() : write(count)),
    () => agent.destroy(),
  );
}

/** The Go clients are left out. They have scenarios of their own, and call so fast that they would slow the others down. */
export const listOtherClients = (endpoints: readonly string[], kubeconfig: string): readonly Client[] => [
  programClient("steady-python", [endpoints.join()]),
  programClient("steady-java", [endpoints.join()]),
  grpcJsClient(endpoints),
  gatewayClient(endpoints, true),
  gatewayClient(endpoints, false),
  apiClient(kubeconfig, "kept connections"),
  apiClient(kubeconfig, "new connections"),
  apiClient(kubeconfig, "watches"),
];
