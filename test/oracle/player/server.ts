// An HTTP client for the server under test. It shares no code with Trimast, so that a bug on both sides cannot cancel out.
import { readFileSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { dirname, resolve } from "node:path";
import { parse } from "yaml";
import { isList, type Json, valueAt } from "./json.ts";
import { REQUEST_IDLE_MS_MAX } from "./limits.ts";

export type Headers = Readonly<Record<string, string>>;
export interface Request {
  readonly method: string;
  readonly path: string;
  readonly headers?: Headers;
  readonly body?: string | undefined;
}
export interface Response {
  readonly status: number;
  readonly headers: http.IncomingHttpHeaders;
  readonly body: string;
}

export const hasHeader = (headers: Headers, name: string): boolean => Object.keys(headers).some((key) => key.toLowerCase() === name);

export class Server {
  readonly #url: URL;
  readonly #agent: http.Agent;
  readonly #credentials: Headers;

  constructor(url: string, options: https.AgentOptions = {}, token?: string) {
    this.#url = new URL(url);
    this.#agent = new this.#transport.Agent({ keepAlive: true, ...options });
    this.#credentials = token === undefined ? {} : { Authorization: `Bearer ${token}` };
  }

  /** The server of a kubeconfig's current context. */
  static fromKubeconfig(path: string, options: https.AgentOptions = {}): Server {
    const config = parse(readFileSync(path, "utf8")) as Json;
    const entry = (kind: string, name: Json | undefined): Json | undefined => {
      const list = valueAt(config, `${kind}s`);
      return valueAt(isList(list) ? list.find((item) => valueAt(item, "name") === name) : undefined, kind);
    };
    const context = entry("context", valueAt(config, "current-context"));
    const [cluster, user] = ["cluster", "user"].map((kind) => entry(kind, valueAt(context, kind)));
    const pem = (owner: Json | undefined, key: string): Buffer | undefined => {
      const [data, file] = [valueAt(owner, `${key}-data`), valueAt(owner, key)];
      if (typeof data === "string") return Buffer.from(data, "base64");
      return typeof file === "string" ? readFileSync(resolve(dirname(path), file)) : undefined;
    };
    const [url, token] = [valueAt(cluster, "server"), valueAt(user, "token")];
    if (typeof url !== "string") throw new Error(`${path}: the current context has no server`);
    const tls = { ca: pem(cluster, "certificate-authority"), cert: pem(user, "client-certificate"), key: pem(user, "client-key") };
    return new Server(url, { ...options, ...tls }, typeof token === "string" ? token : undefined);
  }

  get #transport(): typeof http | typeof https {
    return this.#url.protocol === "http:" ? http : https;
  }

  /** Resolves when the response's headers have arrived. An `idleMs` of 0 disables the idle timeout. */
  open({ method, path, headers = {}, body }: Request, idleMs = REQUEST_IDLE_MS_MAX): Promise<IncomingMessage> {
    const length = body === undefined || hasHeader(headers, "transfer-encoding") ? {} : { "Content-Length": Buffer.byteLength(body) };
    const all = { ...this.#credentials, Accept: "application/json", ...length, ...headers };
    return new Promise((done, fail) => {
      const options = { host: this.#url.hostname, port: this.#url.port, method, path, agent: this.#agent, headers: all };
      const request = this.#transport.request(options, (response) => {
        // If the response is cut off, the caller uses the part that has arrived.
        response.on("error", () => {});
        done(response.setEncoding("utf8"));
      });
      request.setTimeout(idleMs, () => request.destroy(new Error(`no answer in ${idleMs / 1000} s`)));
      request.on("error", fail);
      request.end(body);
    });
  }

  async send(request: Request): Promise<Response> {
    const response = await this.open(request);
    let body = "";
    response.on("data", (chunk: string) => {
      body += chunk;
    });
    await closed(response);
    return { status: response.statusCode ?? 0, headers: response.headers, body };
  }

  /** Ends all connections, watches included. */
  close(): void {
    this.#agent.destroy();
  }
}

export const closed = (response: IncomingMessage): Promise<void> => new Promise((done) => response.once("close", done));

/** Calls back for each non-empty line of a stream. */
export function onLines(response: IncomingMessage, onLine: (line: string) => void): void {
  let partial = "";
  response.on("data", (chunk: string) => {
    const lines = (partial + chunk).split("\n");
    partial = lines.pop() ?? "";
    for (const line of lines) if (line !== "") onLine(line);
  });
}
