import { setTimeout as sleep } from "node:timers/promises";
import type { Client } from "@grpc/grpc-js";
import { KVService, type TxnRequestInit } from "../../src/lib/wire/gen/etcd-rpc.ts";
import { until } from "../kit/until.ts";
import { ApiCalls, configMapsPath, revisionOf } from "./api-calls.ts";
import type { Change } from "./record.ts";
import { callUnary, connect } from "./store-calls.ts";

const RETRY_MS = 150;
/** The witness leaves a master that is silent for this long. */
const SILENCE_MS_MAX = 5_000;
const TRIES_MAX = 2_000;
/** Deletions lag by this many objects, so that a watch without a resourceVersion always gets initial events. */
export const LIVE_OBJECTS = 3;
const VERBS = ["create", "update", "delete"] as const;

export interface Writer {
  /** The committed changes. The writer learns them without a read or a watch that could be taken for a client's. */
  readonly history: readonly Change[];
  /** Makes the next change in every scope. */
  write(step: number): Promise<void>;
  /** Resolves when `history` is complete. */
  close(): Promise<void>;
}

/** Each object is created, updated and deleted once. The first steps have nothing to delete yet. */
function planStep(step: number): { readonly verb: (typeof VERBS)[number]; readonly name: string } | undefined {
  const verb = VERBS[step % VERBS.length] as (typeof VERBS)[number];
  const index = Math.floor(step / VERBS.length) - (verb === "delete" ? LIVE_OBJECTS : 0);
  return index < 0 ? undefined : { verb, name: `o${index}` };
}

/** Returns a function that repeats a call until it succeeds. It stays with an endpoint until that one fails. */
function retryAcross(endpoints: readonly string[]) {
  let current = 0;
  return async <T>(attempt: (endpoint: string) => Promise<T>): Promise<T> => {
    for (let tries = 1; ; tries++, await sleep(RETRY_MS)) {
      const tried = current;
      try {
        return await attempt(endpoints[tried % endpoints.length] as string);
      } catch (error) {
        if (tries === TRIES_MAX) throw error;
        current = Math.max(current, tried + 1);
      }
    }
  };
}

/** Each transaction also creates a marker key that no client watches. It makes retries idempotent, and records the commit's revision. */
export function storeWriter(endpoints: readonly string[], scopes: readonly string[], callMsMax?: number): Writer {
  const history: Change[] = [];
  const retry = retryAcross(endpoints);
  let client: Client | undefined;
  const commit = (request: TxnRequestInit) =>
    retry((endpoint) => {
      client ??= connect(endpoint, { "grpc.primary_user_agent": "driver" });
      return callUnary(client, KVService.txn, request, callMsMax).catch(async (error) => {
        client?.close();
        client = undefined;
        throw error;
      });
    });
  const write = async (step: number): Promise<void> => {
    const plan = planStep(step);
    if (plan === undefined) return;
    const kind = plan.verb === "delete" ? "delete" : "put";
    const marker = { key: Buffer.from(`steps/${step}`) };
    const keys = scopes.map((scope) => ({ key: Buffer.from(scope + plan.name) }));
    const changes = keys.map((key) => (kind === "put" ? { requestPut: key } : { requestDeleteRange: key }));
    const { succeeded, header, responses } = await commit({
      compare: [{ ...marker, version: 0 }],
      success: [{ requestPut: marker }, ...changes],
      failure: [{ requestRange: marker }],
    });
    const revision = (succeeded ? header?.revision : responses[0]?.responseRange?.kvs[0]?.modRevision) as number;
    const acknowledgedMs = succeeded ? Date.now() : undefined;
    for (const scope of scopes) history.push({ scope, key: scope + plan.name, kind, revision, acknowledgedMs });
  };
  return { history, write, close: async () => client?.close() };
}

/** The response to a deletion has no resourceVersion, so this writer takes its history from a watch of its own (`#witness`). */
export class ApiWriter implements Writer {
  readonly #scopes: readonly string[];
  readonly #servers: readonly string[];
  readonly #calls: ApiCalls;
  readonly #witness = new ApiCalls("witness");
  readonly #retry: ReturnType<typeof retryAcross>;
  readonly #changes: (Change & { readonly id: string })[] = [];
  readonly #acknowledged = new Map<string, number | undefined>();

  constructor(servers: readonly string[], scopes: readonly string[], role: "client" | "witness" = "client") {
    this.#calls = new ApiCalls(role);
    this.#scopes = scopes;
    this.#servers = servers;
    this.#retry = retryAcross(servers);
  }

  get history(): readonly Change[] {
    return this.#changes.map(({ id, ...change }) => ({ ...change, acknowledgedMs: this.#acknowledged.get(id) }));
  }

  /** Creates the namespaces of the scopes, and these other ones. */
  async start(otherNamespaces: readonly string[] = []): Promise<this> {
    await Promise.all(
      [...this.#scopes, ...otherNamespaces].map((name) => this.#send("POST", "/api/v1/namespaces", { metadata: { name } })),
    );
    void this.#followChanges(await this.#retry((server) => this.#witness.list(`${server}/api/v1/configmaps`)));
    return this;
  }

  async write(step: number): Promise<void> {
    const plan = planStep(step);
    if (plan === undefined) return;
    const { verb, name } = plan;
    const writeIn = async (scope: string): Promise<void> => {
      const path = configMapsPath(scope);
      const isFirstTry = await (verb === "create"
        ? this.#send("POST", path, { metadata: { name } })
        : verb === "update"
          ? this.#send("PATCH", `${path}/${name}`, { data: { updated: "yes" } })
          : this.#send("DELETE", `${path}/${name}`));
      this.#acknowledged.set(`${verb} ${scope}/${name}`, isFirstTry ? Date.now() : undefined);
    };
    await Promise.all(this.#scopes.map(writeIn));
  }

  async close(): Promise<void> {
    await until("the witness's watch has all writes", () => {
      const witnessed = new Set(this.#changes.map(({ id }) => id));
      return [...this.#acknowledged.keys()].every((id) => witnessed.has(id));
    });
  }

  /** Returns whether the first attempt succeeded. 409 to a POST and 404 otherwise mean that an earlier attempt was applied. */
  async #send(method: string, path: string, body?: object): Promise<boolean> {
    let tries = 0;
    await this.#retry(async (server) => {
      tries++;
      const { status } = await this.#calls.send(method, server + path, body);
      if (status >= 300 && status !== (method === "POST" ? 409 : 404)) throw new Error(`status ${status}`);
    });
    return tries === 1;
  }

  #followChanges(fromRevision: number): Promise<never> {
    let revision = fromRevision;
    return retryAcross(this.#servers)(async (server) => {
      for await (const { type, object } of this.#witness.watch(
        `${server}/api/v1/configmaps`,
        `resourceVersion=${revision}`,
        SILENCE_MS_MAX,
      )) {
        revision = revisionOf(object);
        const { name: key, namespace: scope } = object.metadata;
        const verb = type === "ADDED" ? "create" : type === "DELETED" ? "delete" : "update";
        this.#changes.push({ id: `${verb} ${scope}/${key}`, scope, key, kind: verb === "delete" ? "delete" : "put", revision });
      }
      throw new Error("the watch ended");
    });
  }
}
