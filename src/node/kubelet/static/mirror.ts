import { type Node, type Pod, RESOURCES } from "../../../kube/api/index.ts";
import type { RestClient } from "../../../kube/client/index.ts";
import type { Log } from "../../../lib/host/index.ts";
import { type PodRecord, StatusWriter } from "../pods/status-writer.ts";
import { STATIC } from "./manifest.ts";

export interface MirrorOptions {
  readonly client: RestClient;
  readonly log: Log;
  readonly node: () => Node | undefined;
}

/** A static pod in the API: an object that shows it. The pod runs whether there is one or not. */
export class MirrorRecord implements PodRecord {
  readonly #o: MirrorOptions;
  #mirror: Pod | undefined;
  #writer: StatusWriter;
  constructor(options: MirrorOptions) {
    this.#o = options;
    this.#writer = new StatusWriter(options.client);
  }
  /** What the API has now under the pod's name. */
  follow(mirror: Pod | undefined): void {
    if (mirror?.metadata.uid !== this.#mirror?.metadata.uid) this.#writer = new StatusWriter(this.#o.client);
    this.#mirror = mirror;
  }
  /** The API has forgotten this one; there may be a newer. */
  forget(uid: string): void {
    if (this.#mirror?.metadata.uid === uid) this.follow(undefined);
  }
  async write(pod: Pod, status: Pod["status"]): Promise<Pod | undefined> {
    try {
      const mirror = await this.#ensure(pod);
      const answer = mirror && (await this.#writer.write(mirror, status));
      if (answer === "gone") this.follow(undefined);
      return { ...pod, status };
    } catch (error) {
      this.#o.log.warn("cannot create a mirror pod", { pod: pod.metadata.name, why: (error as Error).message });
      return { ...pod, status };
    }
  }
  async release(): Promise<"gone"> {
    if (this.#mirror !== undefined) await this.#writer.release(this.#mirror);
    this.follow(undefined);
    return "gone";
  }

  /** One that a user deletes comes back, and so does one of an older file. */
  async #ensure(pod: Pod): Promise<Pod | undefined> {
    const { hash, mirror } = STATIC;
    const expected = pod.metadata.annotations?.[hash] ?? "";
    const existing = this.#mirror;
    if (existing !== undefined) {
      if (existing.metadata.deletionTimestamp === undefined && existing.metadata.annotations?.[mirror] === expected) return existing;
      await this.release();
    }
    const node = this.#o.node();
    if (node === undefined) return undefined;
    const { name, namespace, labels, annotations } = pod.metadata;
    const owner = { apiVersion: "v1", kind: "Node", name: node.metadata.name, uid: node.metadata.uid, controller: true };
    const metadata = { name, ...(labels && { labels }), annotations: { ...annotations, [mirror]: expected }, ownerReferences: [owner] };
    this.#mirror = await this.#o.client.resource<Pod>(RESOURCES.pods, namespace).create({ metadata, spec: pod.spec });
    return this.#mirror;
  }
}
