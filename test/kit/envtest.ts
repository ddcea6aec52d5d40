import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { type RequestOptions, request } from "node:https";
import { until } from "./until.ts";

export interface Reply {
  readonly code: number;
  // biome-ignore lint/suspicious/noExplicitAny: tests reach into objects of any kind.
  readonly body: any;
}
export type Caller = Pick<RequestOptions, "ca" | "cert" | "key" | "maxVersion" | "host" | "servername"> & {
  readonly headers?: Readonly<Record<string, string>>;
};

/** Sends one HTTPS request on a new connection. `line` has the method and the path, such as "GET /version". */
export function call(port: number, caller: Caller, line: string, body?: object): Promise<Reply> {
  const [method, path] = line.split(" ");
  const headers = { "content-type": "application/json", ...caller.headers };
  return new Promise((resolve, reject) => {
    const sent = request({ host: "127.0.0.1", ...caller, port, method, path, headers, agent: false }, async (response) => {
      const text = Buffer.concat(await response.toArray()).toString();
      resolve({ code: response.statusCode ?? 0, body: text.startsWith("{") ? JSON.parse(text) : text });
    });
    sent.on("error", reject).end(body && JSON.stringify(body));
  });
}

/** A server process with captured output, such as one of the launchers that `trimast envtest` writes. */
export class Launched {
  readonly #child: ChildProcess;
  readonly #closed: Promise<unknown>;
  output = "";
  constructor(program: string, args: readonly string[], env: NodeJS.ProcessEnv = {}) {
    this.#child = spawn(program, args, { env: { ...process.env, ...env }, stdio: ["ignore", "pipe", "pipe"] });
    this.#closed = once(this.#child, "close");
    for (const stream of [this.#child.stdout, this.#child.stderr]) stream?.on("data", (piece: Buffer) => (this.output += piece.toString()));
  }
  async logs(text: string): Promise<void> {
    await until(text, () => this.output.includes(text) || this.#child.exitCode !== null);
    if (!this.output.includes(text)) throw new Error(this.output);
  }
  /** Resolves with the exit code. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<number | null> {
    this.#child.kill(signal);
    await this.#closed;
    return this.#child.exitCode;
  }
}
