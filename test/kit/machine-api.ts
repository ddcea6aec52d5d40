import { type ChildProcess, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { type ClientRequest, type IncomingMessage, request } from "node:http";
import { isIP, type Socket } from "node:net";
import type { Duplex } from "node:stream";
import { buffer } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { connect, createSecureContext, type SecureContext } from "node:tls";
import { parse } from "yaml";
import { type ApiObject, RESOURCES, type Resource, type TypedResource } from "../../src/kube/api/index.ts";
import { asNewConnection } from "../../src/lib/wire/socket/index.ts";
import { WebSocketReader } from "../../src/lib/wire/websocket/index.ts";
import { until } from "./until.ts";

const SILENCE_MS_MAX = 60_000;
const CONNECT_MS_MAX = 10_000;
/** A response with Retry-After is retried this many times, as in client-go. */
const RETRIES_MAX = 10;
const RETRY_MS = 1_000;
const NAMESPACE = "default";
/** The first byte of each message of `exec`. Source: k8s.io/apimachinery, remotecommand. */
const CHANNEL = { stdout: 1, status: 3 } as const;

/** Runs on the machine and passes connected sockets to its parent: a socket stays in the network namespace in which it was made. */
const DIALER = `
  process.on("message", ({ id, host, port }) => {
    const socket = require("node:net").connect(port, host, () => process.send({ id }, socket.setTimeout(0)));
    socket.setTimeout(${CONNECT_MS_MAX}, () => socket.destroy(new Error("no connection to " + host)));
    socket.on("error", ({ message }) => process.send({ id, error: message }));
  });
  process.on("disconnect", () => process.exit());`;

type Headers = Readonly<Record<string, string>>;
type Inside = (command: readonly string[]) => readonly string[];
interface Access {
  readonly kubeconfig: string;
  readonly server: URL;
  readonly secureContext: SecureContext;
}
interface Manifest {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: string };
}
interface Discovery {
  readonly resources: readonly { readonly name: string; readonly kind: string; readonly namespaced: boolean }[];
}

class ResponseError extends Error {
  readonly code: number;
  constructor(what: string, code: number, body: string) {
    super(`${what}: ${code} ${body}`);
    this.code = code;
  }
}

const rootOf = (apiVersion: string): string => `${apiVersion.includes("/") ? "/apis" : "/api"}/${apiVersion}`;
function pathOf({ group, version, resource, namespaced }: Resource, namespace = NAMESPACE): string {
  return `${rootOf(group === "" ? version : `${group}/${version}`)}${namespaced ? `/namespaces/${namespace}` : ""}/${resource}`;
}

/**
 * A client for an API server in another network namespace. It replaces kubectl, which takes 0.3 s of CPU per start, and whose first
 * `apply` makes a master spend 2 s on its OpenAPI documents. The default namespace is `default`.
 */
export class MachineApi {
  readonly #inside: Inside;
  readonly #kubeconfig: string;
  readonly #dials = new Map<number, { resolve(socket: Socket): void; reject(error: Error): void }>();
  #lastDial = 0;
  #dialer: ChildProcess | undefined;
  #access: Access | undefined;

  /** `inside` wraps a command line so that it runs in the machine's network namespace. */
  constructor(inside: Inside, kubeconfig: string) {
    this.#inside = inside;
    this.#kubeconfig = kubeconfig;
  }
  async close(): Promise<void> {
    const dialer = this.#dialer;
    if (dialer?.kill("SIGKILL")) await once(dialer, "exit");
  }

  /** The body of a GET. Any status but success is an error. */
  text(path: string): Promise<string> {
    return this.#request("GET", path);
  }
  async get<T extends ApiObject>(resource: TypedResource<T>, name: string): Promise<T> {
    return JSON.parse(await this.text(`${pathOf(resource)}/${name}`));
  }
  async list<T extends ApiObject>(resource: TypedResource<T>, query: Headers = {}, namespace?: string): Promise<readonly T[]> {
    return JSON.parse(await this.text(`${pathOf(resource, namespace)}?${new URLSearchParams(query)}`)).items;
  }
  async names(resource: TypedResource<ApiObject>): Promise<readonly string[]> {
    return (await this.list(resource)).map(({ metadata }) => metadata.name);
  }
  /** Returns the messages of an object's events, one per line. */
  async events(name: string): Promise<string> {
    const events = await this.list(RESOURCES.events, { fieldSelector: `involvedObject.name=${name}` });
    return events.map(({ message }) => message).join("\n");
  }
  log(pod: string, query: Headers = {}): Promise<string> {
    return this.text(`${pathOf(RESOURCES.pods)}/${pod}/log?${new URLSearchParams(query)}`);
  }

  /** Applies the objects in order with server-side apply. Unknown fields are errors. */
  async apply(...objects: readonly object[]): Promise<void> {
    for (const object of objects as readonly Manifest[]) {
      const path = `${await this.#pathOfManifest(object)}?fieldManager=test&force=true&fieldValidation=Strict`;
      await this.#request("PATCH", path, { type: "application/apply-patch+yaml", object });
    }
  }
  /** A strategic merge patch. `name` may end with a subresource: `web/status`. */
  async patch(resource: Resource, name: string, object: object): Promise<void> {
    await this.#request("PATCH", `${pathOf(resource)}/${name}`, { type: "application/strategic-merge-patch+json", object });
  }
  /** Deletes the objects and waits until they are gone, like `kubectl delete --now`. */
  async delete(resource: Resource, ...names: readonly string[]): Promise<void> {
    const paths = names.map((name) => `${pathOf(resource)}/${name}`);
    for (const path of paths) await this.#request("DELETE", `${path}?gracePeriodSeconds=1`);
    for (const path of paths) await until(`${path} is gone`, () => this.#isGone(path));
  }
  async deleteAll(resource: TypedResource<ApiObject>): Promise<void> {
    await this.#request("DELETE", `${pathOf(resource)}?gracePeriodSeconds=1`);
    await until(`all ${resource.resource} are gone`, async () => (await this.list(resource)).length === 0);
  }

  async isReady(resource: typeof RESOURCES.pods | typeof RESOURCES.nodes, name: string): Promise<boolean> {
    const { status } = JSON.parse(await this.text(`${pathOf(resource)}/${name}`));
    return (status.conditions ?? []).some((one: Headers) => one["type"] === "Ready" && one["status"] === "True");
  }
  async untilPodsReady(...names: readonly string[]): Promise<void> {
    for (const name of names) await until(`the pod ${name} is ready`, () => this.isReady(RESOURCES.pods, name));
  }

  /** The standard output of a command in a pod's only container. A command that fails is an error. */
  async exec(pod: string, ...command: readonly string[]): Promise<string> {
    const query = new URLSearchParams([["stdout", "true"], ...command.map((word): [string, string] => ["command", word])]);
    const messages = await this.#readWebSocket(`${pathOf(RESOURCES.pods)}/${pod}/exec?${query}`);
    const textOf = (channel: number): string =>
      Buffer.concat(messages.filter((bytes) => bytes[0] === channel).map((bytes) => bytes.subarray(1))).toString();
    const status = textOf(CHANNEL.status);
    if (!status.includes('"status":"Success"')) throw new Error(`${command.join(" ")} in ${pod}: ${status || "ended without a status"}`);
    return textOf(CHANNEL.stdout);
  }

  async #isGone(path: string): Promise<boolean> {
    try {
      await this.text(path);
      return false;
    } catch (error) {
      if (error instanceof ResponseError && error.code === 404) return true;
      throw error;
    }
  }
  async #pathOfManifest({ apiVersion, kind, metadata }: Manifest): Promise<string> {
    const { resources }: Discovery = JSON.parse(await this.text(rootOf(apiVersion)));
    const resource = resources.find((one) => one.kind === kind && !one.name.includes("/"));
    if (resource === undefined) throw new Error(`${apiVersion} has no kind ${kind}`);
    const scope = resource.namespaced ? `/namespaces/${metadata.namespace ?? NAMESPACE}` : "";
    return `${rootOf(apiVersion)}${scope}/${resource.name}/${metadata.name}`;
  }

  async #request(method: string, path: string, body?: { readonly type: string; readonly object: object }): Promise<string> {
    for (let retries = 0; ; retries++) {
      const sent = await this.#open(method, path, body === undefined ? {} : { "content-type": body.type });
      const [response] = (await once(sent.end(body && JSON.stringify(body.object)), "response")) as [IncomingMessage];
      const [code, text] = [response.statusCode ?? 0, (await buffer(response)).toString()];
      if (code >= 200 && code < 300) return text;
      if (response.headers["retry-after"] === undefined || retries === RETRIES_MAX)
        throw new ResponseError(`${method} ${path}`, code, text);
      await sleep(RETRY_MS);
    }
  }
  /** Collects all messages until the server closes the WebSocket. */
  async #readWebSocket(path: string): Promise<readonly Uint8Array[]> {
    const sent = await this.#open("GET", path, {
      ...{ connection: "Upgrade", upgrade: "websocket", "sec-websocket-version": "13" },
      ...{ "sec-websocket-key": randomBytes(16).toString("base64"), "sec-websocket-protocol": "v4.channel.k8s.io" },
    });
    const stream = await new Promise<Duplex>((resolve, reject) => {
      const refuse = async (response: IncomingMessage): Promise<void> =>
        reject(new ResponseError(`GET ${path}`, response.statusCode ?? 0, (await buffer(response)).toString()));
      sent.on("error", reject).on("response", (response) => refuse(response).catch(reject));
      sent.end().on("upgrade", (_, socket, head) => {
        socket.unshift(head);
        resolve(socket);
      });
    });
    const [reader, messages] = [new WebSocketReader({ from: "server" }), [] as Uint8Array[]];
    for await (const chunk of stream)
      for (const event of reader.push(chunk)) {
        if (event.kind === "message") messages.push(event.bytes);
        else if (event.kind !== "ping") return messages;
      }
    return messages;
  }

  /** Each request has its own connection, so masters may die between two of them. */
  async #open(method: string, path: string, headers: Headers): Promise<ClientRequest> {
    const { server, secureContext } = this.#readAccess();
    const host = server.hostname.replace(/^\[|\]$/g, "");
    const socket = await this.#dial(host, Number(server.port));
    const secure = connect({ socket, host, secureContext, ...(isIP(host) === 0 && { servername: host }) });
    secure.setNoDelay().setTimeout(SILENCE_MS_MAX, () => secure.destroy(new Error(`${method} ${path}: no response`)));
    const sent = request({ method, path, headers: { host: server.host, ...headers }, createConnection: () => asNewConnection(secure) });
    // After the response has begun, its own stream reports errors.
    return sent.on("error", () => {});
  }
  /** Reads the kubeconfig for every request, because it changes when the CA is rotated. */
  #readAccess(): Access {
    const kubeconfig = readFileSync(this.#kubeconfig, "utf8");
    if (this.#access?.kubeconfig === kubeconfig) return this.#access;
    const { clusters, users } = parse(kubeconfig);
    const fields = { ...clusters[0].cluster, ...users[0].user };
    const [ca, cert, key] = ["certificate-authority", "client-certificate", "client-key"].map((name) =>
      Buffer.from(fields[`${name}-data`], "base64"),
    );
    this.#access = { kubeconfig, server: new URL(fields.server), secureContext: createSecureContext({ ca, cert, key }) };
    return this.#access;
  }
  #dial(host: string, port: number): Promise<Socket> {
    return new Promise((resolve, reject) => {
      this.#dials.set(++this.#lastDial, { resolve, reject });
      this.#dialer ??= this.#startDialer();
      this.#dialer.send({ id: this.#lastDial, host, port }, (error) => error && reject(error));
    });
  }
  #startDialer(): ChildProcess {
    const [program = "", ...args] = this.#inside([process.execPath, "-e", DIALER]);
    const dialer = spawn(program, args, { stdio: ["ignore", "ignore", "inherit", "ipc"] });
    dialer.on("message", ({ id, error }: { readonly id: number; readonly error?: string }, socket) => {
      if (socket === undefined) this.#dials.get(id)?.reject(new Error(error));
      else this.#dials.get(id)?.resolve(socket as Socket);
      this.#dials.delete(id);
    });
    return dialer.on("exit", () => {
      for (const { reject } of this.#dials.values()) reject(new Error("the process that connects to the API has ended"));
      this.#dials.clear();
      this.#dialer = undefined;
    });
  }
}
