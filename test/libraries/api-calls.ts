import { readFileSync } from "node:fs";
import type { IncomingMessage } from "node:http";
import { Agent, type RequestOptions, request } from "node:https";
import { dirname } from "node:path";
import { createInterface } from "node:readline";
import { json } from "node:stream/consumers";
import { fromKubeconfig } from "../../src/kube/client/index.ts";
import { COMPONENT_HEADER } from "../../src/kube/meta/index.ts";

const CALL_MS_MAX = 1_500;
const GONE = 410;

export class WatchExpired extends Error {}

export interface ApiObject {
  readonly metadata: { readonly name: string; readonly namespace: string; readonly resourceVersion: string };
  /** Only a list has items, and only a Status has a code. */
  readonly items?: readonly ApiObject[];
  readonly code?: number;
}
export interface ApiEvent {
  readonly type: "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";
  readonly object: ApiObject;
}

export const configMapsPath = (namespace: string): string => `/api/v1/namespaces/${namespace}/configmaps`;
export const revisionOf = (object: ApiObject): number => Number(object.metadata.resourceVersion);

/** A plain HTTP/1.1 client with the credentials from KUBECONFIG. It never retries. */
export class ApiCalls {
  readonly #agent: Agent;
  readonly #callMsMax: number;
  readonly #headers: Readonly<Record<string, string>>;

  /** A "witness" marks its requests as a cluster component's, so that the report of `run --chaos` ignores them. */
  constructor(role: "client" | "witness", { userAgent = "", callMsMax = CALL_MS_MAX } = {}) {
    this.#callMsMax = callMsMax;
    const kubeconfig = process.env["KUBECONFIG"] as string;
    this.#headers = { ...(role === "witness" && { [COMPONENT_HEADER]: "true" }), ...(userAgent && { "user-agent": userAgent }) };
    const { ca, cert, key } = fromKubeconfig(readFileSync(kubeconfig, "utf8"), { directory: dirname(kubeconfig) });
    this.#agent = new Agent({ ca, cert, key, keepAlive: true });
  }

  async send(method: string, url: string, body?: object): Promise<{ readonly status: number; readonly object: ApiObject }> {
    const headers = body && { "content-type": method === "PATCH" ? "application/merge-patch+json" : "application/json" };
    const response = await this.#open(url, { method, headers, signal: AbortSignal.timeout(this.#callMsMax) }, body);
    return { status: response.statusCode ?? 0, object: (await json(response)) as ApiObject };
  }

  /** Returns the revision of the list. */
  async list(url: string): Promise<number> {
    const { status, object } = await this.send("GET", url);
    if (status !== 200) throw new Error(`the list failed with status ${status}`);
    return revisionOf(object);
  }

  async *watch(url: string, query: string, silenceMsMax?: number): AsyncGenerator<ApiEvent> {
    const response = await this.#open(`${url}?watch=1&${query}`, { timeout: silenceMsMax });
    if (response.statusCode !== 200) throw new Error(`the watch failed: ${JSON.stringify(await json(response))}`);
    for await (const line of createInterface(response)) {
      const event = JSON.parse(line) as ApiEvent;
      if (event.type === "ERROR") throw event.object.code === GONE ? new WatchExpired(line) : new Error(line);
      yield event;
    }
  }

  #open(url: string, options: RequestOptions, body?: object): Promise<IncomingMessage> {
    return new Promise((resolve, reject) => {
      const sent = request(url, { ...options, headers: { ...options.headers, ...this.#headers }, agent: this.#agent }, resolve)
        .on("timeout", () => sent.destroy())
        .on("error", reject)
        .end(body && JSON.stringify(body));
    });
  }
}
