// The requests and watches of the fake nodes.
import { setTimeout as sleep } from "node:timers/promises";
import { parseJson } from "../player/json.ts";
import { closed, onLines, Server } from "../player/server.ts";
import type { ApiObject } from "./objects.ts";

export const STRATEGIC_PATCH = "application/strategic-merge-patch+json";
export const MERGE_PATCH = "application/merge-patch+json";
/** Eight connections are for requests, and two are for the watches. */
const CONNECTIONS_MAX = 10;
const WATCH_SECONDS = 600;
const RELIST_PAUSE_MS = 300;

export interface Reply {
  readonly status: number;
  readonly body: unknown;
}
export interface Watcher<T> {
  /** Called after each list with all objects that exist. */
  replace(objects: readonly T[]): void;
  update(object: T): void;
  delete(object: T): void;
}

export class Client {
  readonly #server: Server;
  readonly log: (message: string) => void;
  #isClosed = false;

  constructor(kubeconfig: string, log: (message: string) => void) {
    this.#server = Server.fromKubeconfig(kubeconfig, { maxSockets: CONNECTIONS_MAX });
    this.log = log;
  }

  /** Sends a request and logs an error response, except for 404 and 409, which concurrent changes make normal. */
  async send(method: string, path: string, body?: object, type = "application/json"): Promise<Reply> {
    if (this.#isClosed) throw new Error("the fake nodes have stopped");
    // The user agent names the field manager.
    const headers = { "User-Agent": "fake-nodes/1", ...(body === undefined ? {} : { "Content-Type": type }) };
    const response = await this.#server.send({ method, path, headers, body: JSON.stringify(body) });
    if (![200, 201, 404, 409].includes(response.status)) this.log(`${method} ${path}: ${response.status} ${response.body}`);
    return { status: response.status, body: parseJson(response.body) };
  }

  /** Lists and watches until the client is closed. */
  async follow<T extends ApiObject>(path: string, watcher: Watcher<T>): Promise<void> {
    while (!this.#isClosed) {
      await this.#listAndWatch(path, watcher).catch((error: unknown) => this.log(`watch of ${path}: ${error}`));
      await sleep(RELIST_PAUSE_MS);
    }
  }

  async #listAndWatch<T extends ApiObject>(path: string, watcher: Watcher<T>): Promise<void> {
    const { status, body } = await this.send("GET", path);
    if (status !== 200 || this.#isClosed) return;
    const list = body as ApiObject & { readonly items?: readonly T[] };
    watcher.replace(list.items ?? []);
    const query = `watch=true&resourceVersion=${list.metadata.resourceVersion}&timeoutSeconds=${WATCH_SECONDS}`;
    const response = await this.#server.open({ method: "GET", path: `${path}${path.includes("?") ? "&" : "?"}${query}` }, 0);
    onLines(response, (line) => {
      const event = parseJson(line) as { readonly type: string; readonly object: T } | undefined;
      if (event?.type === "DELETED") watcher.delete(event.object);
      else if (event?.type === "ADDED" || event?.type === "MODIFIED") watcher.update(event.object);
      else response.destroy();
    });
    await closed(response);
  }

  close(): void {
    this.#isClosed = true;
    this.#server.close();
  }
}
