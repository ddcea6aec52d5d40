import { type ConfigMap, type Pod, RESOURCES, type Secret } from "../../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../../kube/client/index.ts";
import { type Bytes, utf8 } from "../../../lib/base/index.ts";
import type { Data } from "../config/index.ts";

/** Objects that a pod refers to, read from the API once each: one configuration is made from one state. */
export class PodObjects {
  readonly #client: RestClient;
  readonly #pod: Pod;
  readonly #data = new Map<string, Data | undefined>();
  readonly #secretUids = new Map<string, string>();
  constructor(client: RestClient, pod: Pod) {
    this.#client = client;
    this.#pod = pod;
  }
  /** Call it for all that `configMap` and `secret` are asked for later. */
  async load(what: "configMap" | "secret", names: Iterable<string | undefined>): Promise<void> {
    await Promise.all(
      [...new Set(names)].map(async (name = "") => {
        const key = `${what}/${name}`;
        if (!this.#data.has(key)) this.#data.set(key, await (what === "secret" ? this.#readSecret(name) : this.#readConfigMap(name)));
      }),
    );
  }
  configMap(name: string): Data | undefined {
    return this.#data.get(`configMap/${name}`);
  }
  secret(name: string): Data | undefined {
    return this.#data.get(`secret/${name}`);
  }
  uidOfSecret(name: string): string {
    return this.#secretUids.get(name) ?? "";
  }
  async #readConfigMap(name: string): Promise<Data | undefined> {
    const object = await this.#client
      .resource<ConfigMap>(RESOURCES.configMaps, this.#pod.metadata.namespace)
      .get(name)
      .catch(unlessMissing);
    if (object === undefined) return undefined;
    const texts = Object.entries(object.data ?? {}).map(([key, text]) => [key, utf8(text)] as const);
    return new Map([...texts, ...decoded(object.binaryData ?? {})]);
  }
  async #readSecret(name: string): Promise<Data | undefined> {
    const object = await this.#client.resource<Secret>(RESOURCES.secrets, this.#pod.metadata.namespace).get(name).catch(unlessMissing);
    if (object === undefined) return undefined;
    this.#secretUids.set(name, object.metadata.uid);
    return new Map(decoded(object.data ?? {}));
  }
}
const decoded = (data: Readonly<Record<string, string>>): readonly (readonly [string, Bytes])[] =>
  Object.entries(data).map(([key, text]) => [key, Buffer.from(text, "base64")]);
function unlessMissing(error: unknown): undefined {
  if (!isNotFound(error)) throw error;
  return undefined;
}
