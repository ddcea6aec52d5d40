import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { join } from "node:path";
import { json } from "node:stream/consumers";
import type { ClusterSpec } from "../../../src/cluster/settings/index.ts";
import { KVService, RangeResponse } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { stopProcess } from "../../kit/processes.ts";
import { until } from "../../kit/until.ts";
import { callUnary, connect, prefixRange } from "../../libraries/store-calls.ts";

export type Side = "store" | "api";
export const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const CALL_MS_MAX = 60_000;
const GRPC_HEAD_BYTES = 5;

/** One real master with the store and the API. Each call of this class uses a connection of its own, and closes it. */
export class Server {
  readonly directory: string;
  readonly #process: ChildProcess;

  constructor(program: string, directory: string) {
    this.directory = directory;
    const flags = ["--masters", "1", "--nodes", "0", "--roles", "store,apiserver", "--ports", "auto", "--no-context"];
    this.#process = spawn(process.execPath, [program, "up", ...flags, "--data-dir", directory], { stdio: ["ignore", "ignore", "inherit"] });
    process.once("exit", () => this.#process.kill());
  }

  stop(): Promise<void> {
    return stopProcess(this.#process, "SIGTERM");
  }
  port(side: Side): number {
    const { spec }: { spec: ClusterSpec } = JSON.parse(readFileSync(join(this.directory, "cluster.json"), "utf8"));
    const [master] = spec.masters;
    return Number(new URL((side === "store" ? master?.clientUrls[0] : master?.apiUrl) ?? "").port);
  }
  pkiFile(name: string): string {
    return join(this.directory, "pki", name);
  }
  /** Returns the log lines of connections that a guard has closed. */
  disconnections(): string[] {
    const lines = readFileSync(join(this.directory, "logs/m1.log"), "utf8").split("\n");
    return lines.filter((line) => line.includes("a client was disconnected"));
  }

  /** Waits until the API serves, and returns a token that may use ConfigMaps. */
  async createToken(): Promise<string> {
    await until("the API is ready", () => this.#callApi("/api/v1/namespaces/default"));
    const [metadata, rbac] = [{ name: "stacks" }, "/apis/rbac.authorization.k8s.io/v1/namespaces/default"];
    await this.#callApi("/api/v1/namespaces/default/serviceaccounts", { metadata });
    await this.#callApi(`${rbac}/roles`, { metadata, rules: [{ apiGroups: [""], resources: ["configmaps"], verbs: ["*"] }] });
    const subjects = [{ kind: "ServiceAccount", namespace: "default", ...metadata }];
    await this.#callApi(`${rbac}/rolebindings`, { metadata, subjects, roleRef: { kind: "Role", ...metadata } });
    const path = "/api/v1/namespaces/default/serviceaccounts/stacks/token";
    return (await this.#callApi<{ status: { token: string } }>(path, { spec: {} })).status.token;
  }

  /** Stores a value as `size-BYTES`, and returns the size of the body that a read of it gets. */
  async createValue(side: Side, bytes: number): Promise<number> {
    const [name, value] = [`size-${bytes}`, "x".repeat(bytes)];
    if (side === "api") return JSON.stringify(await this.#callApi(CONFIG_MAPS, { metadata: { name }, data: { value } })).length;
    return this.#withStore(async (client) => {
      await callUnary(client, KVService.put, { key: Buffer.from(name), value: Buffer.from(value) }, CALL_MS_MAX);
      return (
        GRPC_HEAD_BYTES + RangeResponse.bytes(await callUnary(client, KVService.range, { key: Buffer.from(name) }, CALL_MS_MAX)).length
      );
    });
  }

  /** Returns how often each key was stored. A repeated put raises its key's version, and a repeated POST generates a second name. */
  async countWrites(side: Side, prefix: string): Promise<ReadonlyMap<string, number>> {
    if (side === "store") {
      const { kvs } = await this.#withStore((client) => callUnary(client, KVService.range, prefixRange(prefix), CALL_MS_MAX));
      return new Map(kvs.map(({ key, version }) => [Buffer.from(key).toString(), version]));
    }
    const counts = new Map<string, number>();
    const { items } = await this.#callApi<{ items: { metadata: { generateName?: string } }[] }>(CONFIG_MAPS);
    for (const { generateName: key } of items.map(({ metadata }) => metadata))
      if (key?.startsWith(prefix)) counts.set(key, (counts.get(key) ?? 0) + 1);
    return counts;
  }

  async #withStore<Result>(use: (client: ReturnType<typeof connect>) => Promise<Result>): Promise<Result> {
    const client = connect(`http://127.0.0.1:${this.port("store")}`, {
      "grpc.max_receive_message_length": -1,
      "grpc.enable_http_proxy": 0,
    });
    return use(client).finally(() => client.close());
  }

  async #callApi<Body>(path: string, body?: object): Promise<Body> {
    const [ca, cert, key] = ["ca.crt", "admin.crt", "admin.key"].map((name) => readFileSync(this.pkiFile(name)));
    const options = { ca, cert, key, agent: false, method: body ? "POST" : "GET", headers: { "content-type": "application/json" } };
    const sent = request(`https://127.0.0.1:${this.port("api")}${path}`, { ...options, signal: AbortSignal.timeout(CALL_MS_MAX) });
    const [response] = await once(sent.end(JSON.stringify(body)), "response");
    const result = await json(response);
    if (response.statusCode >= 300) throw new Error(`${path}: ${JSON.stringify(result)}`);
    return result as Body;
  }
}
