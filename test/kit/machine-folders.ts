import { type ChildProcess, spawn } from "node:child_process";
import { resolve } from "node:path";
import { assertDefined } from "../../src/lib/base/index.ts";
import { putRequest, rangeRequest } from "../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import type { Workshop } from "./command-line.ts";
import { freePorts } from "./ports.ts";
import { until } from "./until.ts";

const PROGRAM = resolve(process.env["TRIMAST_CLI"] ?? resolve(import.meta.dirname, "../../dist/trimast.js"));
const MASTERS_MAX = 5;
const CALL_MS_MAX = 5_000;

export interface Service {
  readonly child: ChildProcess;
  /** Resolves with the exit code. */
  readonly ended: Promise<number | null>;
  output(): string;
}

type Call<T> = (api: RemoteEtcd, context: { readonly deadlineMonotonicMs: number }) => Promise<T>;

/** Repeats the call until the store at that address answers it. */
export function askAt<T>(endpoint: string, call: Call<T>): Promise<T> {
  return until(`${endpoint} answers`, async () => {
    const api = new RemoteEtcd({ endpoints: [endpoint] });
    return call(api, { deadlineMonotonicMs: performance.now() + CALL_MS_MAX }).finally(() => api.close());
  });
}
export const putKey =
  (key: string): Call<Awaited<ReturnType<RemoteEtcd["put"]>>> =>
  (api, context) =>
    api.put(context, putRequest({ key: Buffer.from(key), value: Buffer.from("x") }));
export const readKeys: Call<readonly string[]> = async (api, context) => {
  const { kvs } = await api.range(context, rangeRequest({ key: Buffer.from([0]), rangeEnd: Buffer.from([0]) }));
  return kvs.map(({ key }) => Buffer.from(key).toString());
};

/** Runs `trimast master` processes as if on separate machines, but on loopback. Master mN has the data directory hN. */
export class MachineFolders {
  readonly #at: Workshop;
  readonly #ports: readonly number[];
  readonly #services = new Map<number, Service>();

  private constructor(at: Workshop, ports: readonly number[]) {
    this.#at = at;
    this.#ports = ports;
  }
  static async create(at: Workshop): Promise<MachineFolders> {
    return new MachineFolders(at, await freePorts(2 * MASTERS_MAX));
  }

  client = (n: number): string => `127.0.0.1:${this.#ports[2 * n - 2]}`;
  peer = (n: number): string => `127.0.0.1:${this.#ports[2 * n - 1]}`;

  configure(file: string, ...masters: readonly number[]): void {
    const rows = masters.map((n) => ({ name: `m${n}`, client: this.client(n), peer: this.peer(n) }));
    this.#at.write(file, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec: { masters: rows } }));
  }

  start(n: number, config: string, ...flags: readonly string[]): Service {
    return this.run(n, ["master", "--name", `m${n}`, "--config", config, "--data-dir", `h${n}`, ...flags]);
  }
  /** Starts any long-running `trimast` command, and tracks it as master `n`. */
  run(n: number, args: readonly string[]): Service {
    const child = spawn(process.execPath, [PROGRAM, ...args], { cwd: this.#at.directory, env: { ...process.env, NO_COLOR: "1" } });
    let output = "";
    for (const stream of [child.stdout, child.stderr]) stream.on("data", (text: Buffer) => (output += text.toString()));
    const service = { child, ended: new Promise<number | null>((done) => child.once("close", done)), output: () => output };
    this.#services.set(n, service);
    return service;
  }
  /** Waits for a start to fail, and returns its output. */
  async refusal(service: Service): Promise<string> {
    await until(`the start is refused`, () => service.child.exitCode !== null).catch((error: Error) => {
      throw new Error(`${error.message}\n${service.output()}`);
    });
    if ((await service.ended) !== 1) throw new Error(`exit code ${service.child.exitCode}\n${service.output()}`);
    return service.output();
  }

  service = (n: number): Service => assertDefined(this.#services.get(n), "a master that was started");
  async stop(n: number): Promise<void> {
    this.service(n).child.kill("SIGTERM");
    await this.service(n).ended;
  }
  async kill(...masters: readonly number[]): Promise<void> {
    const services = masters.flatMap((n) => this.#services.get(n) ?? []);
    for (const { child } of services) child.kill("SIGKILL");
    await Promise.all(services.map(({ ended }) => ended));
  }
  close = (): Promise<void> => this.kill(...this.#services.keys());

  /** Repeats the call until master `n` answers it. */
  async ask<T>(n: number, call: Call<T>): Promise<T> {
    return askAt(`http://${this.client(n)}`, call).catch((error: Error) => {
      throw new Error(`${error.message}\n${this.#services.get(n)?.output()}`);
    });
  }
  put = (n: number, key: string) => this.ask(n, putKey(key));
  keys = (n: number): Promise<readonly string[]> => this.ask(n, readKeys);
  /** Waits until master `n` reports that all members have published their client URLs. */
  async allStarted(n: number): Promise<void> {
    await this.ask(n, async (api, context) =>
      (await api.memberList(context, { linearizable: true })).members.every((m) => m.clientUrls.length > 0),
    );
  }
}

/** The arguments of the first `trimast VERB ...` that a message advises, so that a test runs what a user would paste. */
export function advised(text: string, verb: string): readonly string[] {
  const command = new RegExp(`trimast (${verb} [\\w -]+[\\w./ -]*)`).exec(text.slice(text.search(/fix/i)))?.[1];
  if (command === undefined) throw new Error(`no trimast ${verb} in: ${text}`);
  return (
    command
      .split(/\. | {2}/)[0]
      ?.trim()
      .split(" ") ?? []
  );
}
