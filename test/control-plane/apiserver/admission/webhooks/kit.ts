import { temporaryPki } from "../../../../../src/cluster/pki/index.ts";
import { type RunningApiServer, startApiServer } from "../../../../../src/control-plane/apiserver/index.ts";
import { loopbackTransport, loopbackUser } from "../../../../../src/kube/client/index.ts";
import type { Json, JsonObject } from "../../../../../src/kube/meta/index.ts";
import { utf8, utf8Text } from "../../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../../src/lib/host/node/index.ts";
import { openInMemory } from "../../../../../src/master/memory/index.ts";
import { until } from "../../../../kit/until.ts";
import { type Asked, serveWebhook, type TestWebhook } from "../../../../kit/webhook.ts";

const CONFIGURATIONS = "/apis/admissionregistration.k8s.io/v1";
const TRACKING = "/api/v1/namespaces/kube-system/configmaps/kube-apiserver-legacy-service-account-token-tracking";
export const MAPS = "/api/v1/namespaces/default/configmaps";

export interface Told {
  readonly code: number;
  readonly warnings: string;
  readonly body: JsonObject;
}
type Which = "mutating" | "validating";
/** A rule that names a resource, in all groups and versions. */
export const rule = (resource: string, more: object = {}) => ({
  apiGroups: ["*"],
  apiVersions: ["*"],
  operations: ["*"],
  resources: [resource],
  ...more,
});

/** The answer to a question: yes, with more fields. */
export const answering = ({ body }: Asked, response: object = {}): Json => ({
  apiVersion: "admission.k8s.io/v1",
  kind: "AdmissionReview",
  response: { uid: (body["request"] as JsonObject)["uid"] as string, allowed: true, ...response } as JsonObject,
});
export const patching = (...operations: readonly object[]) => ({
  patchType: "JSONPatch",
  patch: Buffer.from(JSON.stringify(operations)).toString("base64"),
});
/** What a webhook was asked. */
export const requestOf = (asked: Asked | undefined): JsonObject => (asked?.body["request"] ?? {}) as JsonObject;

/** An apiserver in this process, and webhooks beside it. */
export class Guarded {
  readonly api: RunningApiServer;
  readonly #stop: () => Promise<void>;
  readonly #webhooks: TestWebhook[] = [];
  #made = 0;
  private constructor(api: RunningApiServer, stop: () => Promise<void>) {
    this.api = api;
    this.#stop = stop;
  }

  static async open(): Promise<Guarded> {
    const store = await openInMemory();
    const keys = temporaryPki();
    const api = await startApiServer({
      etcd: store.api,
      clock: createNodeClock(),
      log: SILENT,
      tokenKey: keys.serviceAccountKey,
      caPem: keys.ca,
      advertise: { ip: "192.0.2.1", port: 6443, scope: "none" },
      tls: { key: "", cert: "", ca: "" },
      listen: [],
    });
    await api.ready;
    const guarded = new Guarded(api, async () => {
      await api.stop();
      await store.stop();
    });
    // The last object that the apiserver makes by itself: a webhook of a test would be asked about it too.
    await until("its own objects are there", async () => (await guarded.send("GET", TRACKING)).code === 200);
    return guarded;
  }

  async send(method: string, path: string, body?: object, user = "ann"): Promise<Told> {
    const response = await this.#answer(method, path, body, user);
    const text = utf8Text(await response.bytes());
    return { code: response.status, warnings: response.header("warning") ?? "", body: text === "" ? {} : JSON.parse(text) };
  }
  async text(path: string): Promise<string> {
    return utf8Text(await (await this.#answer("GET", path)).bytes());
  }
  #answer(method: string, path: string, body?: object, user = "ann") {
    const identity = { ...loopbackUser(user, ["system:masters"]), uid: "7", extra: new Map([["team", ["a", "b"]]]) };
    const transport = loopbackTransport({ handle: (r) => this.api.server.handle(r), identity });
    const patchType = Array.isArray(body) ? "application/json-patch+json" : "application/merge-patch+json";
    const headers = { accept: "application/json", "content-type": method === "PATCH" ? patchType : "application/json" };
    const content = body === undefined ? undefined : utf8(JSON.stringify(body));
    return transport.request({ method, path, headers, body: content, signal: undefined, stream: false });
  }
  /** Fails unless it is done. */
  async done(method: string, path: string, body?: object): Promise<JsonObject> {
    const told = await this.send(method, path, body);
    if (told.code > 299) throw new Error(`${method} ${path}: ${JSON.stringify(told.body)}`);
    return told.body;
  }

  /** A webhook on loopback that says yes, unless told otherwise. */
  async webhook(answer: Parameters<typeof serveWebhook>[0] = (asked) => answering(asked)): Promise<TestWebhook> {
    const webhook = await serveWebhook(answer);
    this.#webhooks.push(webhook);
    return webhook;
  }
  /** Makes a configuration of webhooks named a.example.com, b.example.com and so on. */
  async configure(which: Which, ...hooks: readonly ({ readonly client: object } & object)[]): Promise<string> {
    const kind = which === "mutating" ? "MutatingWebhookConfiguration" : "ValidatingWebhookConfiguration";
    const name = `hooks-${String(this.#made++).padStart(3, "0")}`;
    const webhooks = hooks.map(({ client, ...more }, i) => ({
      name: `${String.fromCharCode(97 + i)}.example.com`,
      clientConfig: client,
      rules: [rule("configmaps")],
      admissionReviewVersions: ["v1"],
      sideEffects: "None",
      ...more,
    }));
    await this.done("POST", `${CONFIGURATIONS}/${kind.toLowerCase()}s`, { metadata: { name }, webhooks });
    return name;
  }
  /** Configures one webhook that is served here. */
  async guard(which: Which, webhook: TestWebhook, more: object = {}): Promise<void> {
    await this.configure(which, { client: { url: webhook.url, caBundle: webhook.caBundle }, ...more });
  }

  /** Removes configurations, objects and webhooks of a test. */
  async clear(): Promise<void> {
    for (const which of ["mutating", "validating"]) await this.done("DELETE", `${CONFIGURATIONS}/${which}webhookconfigurations`);
    await this.done("DELETE", MAPS);
    for (const webhook of this.#webhooks.splice(0)) await webhook.stop();
  }
  async stop(): Promise<void> {
    await this.clear();
    await this.#stop();
  }
}
