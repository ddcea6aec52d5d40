import { readFileSync } from "node:fs";
import http, { type IncomingMessage } from "node:http";
import https from "node:https";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import type { ClusterFile } from "../../../src/cluster/directory/index.ts";

/** A paused master keeps its connections open, so a client leaves one that is silent for this long. */
const SILENCE_MS = 3_000;
const RECONNECT_MS = 200;
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const KEY = btoa("chaos");
const GONE = 410;

interface ConfigMap {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
}
type ApiEvent =
  { readonly type: "ADDED"; readonly object: ConfigMap } | { readonly type: "ERROR"; readonly object: { readonly code: number } };
interface StoreEvents {
  readonly result?: { readonly events?: readonly { readonly kv: { readonly value: string; readonly mod_revision: string } }[] };
}

/** Writers and watchers of the kubeconfig's address and of the store. They use none of Trimast's client code. */
export class Clients {
  readonly apiUrl: string;
  readonly #dataDir: string;
  readonly #tls: https.RequestOptions;
  readonly #acknowledged = new Set<string>();
  readonly #watched = new Set<string>();
  #writes = 0;
  #resourceVersion: string | undefined;
  #revision = 0;
  #isClosed = false;

  constructor(dataDir: string) {
    const read = (path: string): string => readFileSync(join(dataDir, path), "utf8");
    this.apiUrl = /https:\/\/127\.0\.0\.1:\d+/.exec(read("kubeconfig"))?.[0] ?? "";
    this.#dataDir = dataDir;
    this.#tls = { ca: read("pki/ca.crt"), cert: read("pki/admin.crt"), key: read("pki/admin.key") };
    void this.#repeat(() => this.#watchApi());
    void this.#repeat(async (attempt) => {
      const masters = this.#masters;
      return this.#watchStore(masters[attempt % masters.length]?.clientUrls[0] ?? "");
    });
  }

  get #masters(): ClusterFile["spec"]["masters"] {
    return (JSON.parse(readFileSync(join(this.#dataDir, "cluster.json"), "utf8")) as ClusterFile).spec.masters;
  }
  /** All addresses at which the cluster is configured to listen. */
  get urls(): readonly string[] {
    return [this.apiUrl, ...this.#masters.flatMap((m) => [...m.clientUrls, ...m.peerUrls, m.apiUrl ?? ""])];
  }
  get acknowledgedCount(): number {
    return this.#acknowledged.size;
  }
  /** Acknowledged writes that their watch has not delivered. */
  get missed(): readonly string[] {
    return [...this.#acknowledged].filter((name) => !this.#watched.has(name));
  }
  close(): void {
    this.#isClosed = true;
  }

  async writeToApi(): Promise<void> {
    const name = `api-${++this.#writes}`;
    await text(await this.#request(this.apiUrl + CONFIG_MAPS, { metadata: { name } }));
    this.#acknowledged.add(name);
  }
  async writeToStore(master: string): Promise<void> {
    const name = `store-${++this.#writes}`;
    await text(
      await this.#request(`${this.#masters.find((m) => m.name === master)?.clientUrls[0]}/v3/kv/put`, { key: KEY, value: btoa(name) }),
    );
    this.#acknowledged.add(name);
  }

  async #repeat(watch: (attempt: number) => Promise<void>): Promise<void> {
    for (let attempt = 0; !this.#isClosed; attempt++)
      await watch(attempt).then(
        () => sleep(RECONNECT_MS),
        () => sleep(RECONNECT_MS),
      );
  }

  /** Like an informer, this lists again only if the server reports that its version is too old. */
  async #watchApi(): Promise<void> {
    const url = this.apiUrl + CONFIG_MAPS;
    if (this.#resourceVersion === undefined) {
      const list = JSON.parse(await text(await this.#request(url))) as ConfigMap & { readonly items: readonly ConfigMap[] };
      for (const { metadata } of list.items) this.#watched.add(metadata.name);
      this.#resourceVersion = list.metadata.resourceVersion;
    }
    for await (const event of readLines<ApiEvent>(await this.#request(`${url}?watch=1&resourceVersion=${this.#resourceVersion}`))) {
      if (event.type !== "ERROR") {
        this.#watched.add(event.object.metadata.name);
        this.#resourceVersion = event.object.metadata.resourceVersion;
      } else if (event.object.code === GONE) this.#resourceVersion = undefined;
    }
  }

  async #watchStore(url: string): Promise<void> {
    const response = await this.#request(`${url}/v3/watch`, { create_request: { key: KEY, start_revision: this.#revision + 1 } });
    for await (const { result } of readLines<StoreEvents>(response))
      for (const { kv } of result?.events ?? []) {
        this.#watched.add(atob(kv.value));
        this.#revision = Number(kv.mod_revision);
      }
  }

  #request(url: string, body?: object): Promise<IncomingMessage> {
    const headers = { "content-type": "application/json" };
    const options = { ...this.#tls, method: body === undefined ? "GET" : "POST", headers, agent: false, timeout: SILENCE_MS };
    return new Promise((resolve, reject) => {
      const request = (url.startsWith("https") ? https : http).request(url, options, (response) => {
        if ((response.statusCode ?? 0) < 300) resolve(response);
        else reject(new Error(`${url} responds with ${response.resume().statusCode}`));
      });
      request.on("timeout", () => request.destroy(new Error(`${url} is silent`)));
      request.on("error", reject).end(body && JSON.stringify(body));
    });
  }
}

async function* readLines<T>(response: IncomingMessage): AsyncGenerator<T> {
  let rest = "";
  for await (const chunk of response.setEncoding("utf8")) {
    const lines = `${rest}${chunk}`.split("\n");
    rest = lines.pop() ?? "";
    for (const line of lines) yield JSON.parse(line) as T;
  }
}
