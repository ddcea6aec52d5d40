import { lstatSync, readdirSync, readFileSync, readlinkSync, statfsSync } from "node:fs";
import { join } from "node:path";
import { type Event, type Pod, RESOURCES } from "../../../../src/kube/api/index.ts";
import { StatusError } from "../../../../src/kube/meta/index.ts";
import type { ContainerConfig, PodSandboxConfig } from "../../../../src/node/cri/api/index.ts";
import { MemoryCri } from "../../../kit/memory-cri.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { until } from "../../../kit/until.ts";

/** Remembers, by the pod's name, all that a kubelet asks of a runtime. */
class WatchedCri extends MemoryCri {
  readonly asked = new Map<string, unknown[]>();
  readonly #podOf = new Map<string, string>();
  #note(pod: string, what: unknown): void {
    this.asked.set(pod, [...(this.asked.get(pod) ?? []), what]);
  }
  override async runPodSandbox(config: PodSandboxConfig, handler = ""): Promise<string> {
    this.#note(config.identity.name, { handler, sandbox: config });
    const id = await super.runPodSandbox(config);
    this.#podOf.set(id, config.identity.name);
    return id;
  }
  override async createContainer(sandbox: string, config: ContainerConfig): Promise<string> {
    const pod = this.#podOf.get(sandbox) ?? "";
    this.#note(pod, { container: { ...config, mounts: config.mounts.map((mount) => ({ ...mount, files: filesIn(mount.hostPath) })) } });
    const id = await super.createContainer(sandbox, config);
    this.#podOf.set(id, pod);
    return id;
  }
  override async stopContainer(id: string, graceSeconds?: number): Promise<void> {
    if (this.containers.get(id)?.state === "running") this.#note(this.#podOf.get(id) ?? "", { stop: graceSeconds });
    return super.stopContainer(id);
  }
  /** Pulls are not of a pod: its images have its name. */
  override async pullImage(image: string, ...login: readonly unknown[]): Promise<string> {
    const pod = /pod-\d+/.exec(image)?.[0];
    if (pod !== undefined) this.#note(pod, { pull: login });
    return super.pullImage(image);
  }
  override async execSync(id: string, command: readonly string[], timeoutSeconds?: number) {
    this.#note(this.#podOf.get(id) ?? "", { command, timeoutSeconds });
    return super.execSync(id, command);
  }
}

/** Stands for the pod's name in what it asks for. */
export const OWN_NAME = "OWN-NAME";

/** Names, modes and contents, as a container would see them. */
function filesIn(root: string, path = "", depth = 3): unknown {
  try {
    const place = join(root, path);
    const found = lstatSync(place);
    const mode = (found.mode & 0o7777).toString(8);
    if (found.isSymbolicLink()) return readlinkSync(place).replaceAll(/\d{4}_\d\d_[\w.-]+/g, "DATE");
    if (found.isFile()) return { mode, text: readFileSync(place, "utf8").slice(0, 1_000) };
    if (!found.isDirectory() || depth === 0 || !root.includes("kubelet-")) return { mode };
    const inner = readdirSync(place).map((name) => [name.replace(/^\.\.\d{4}_.*/, "DATE"), filesIn(root, join(path, name), depth - 1)]);
    return { mode, gid: found.gid, kind: statfsSync(place).type, files: Object.fromEntries(inner) };
  } catch (error) {
    return (error as NodeJS.ErrnoException).code;
  }
}

const WARNINGS_MS = 500;

/** What a node did with a pod, as a text in which nothing differs between two pods alike. */
export interface Seen {
  readonly text: string;
  /** The API took it, and it became ready. */
  readonly isReady: boolean;
}

/** A node whose every step is seen. */
export class WatchedNode {
  readonly #clock = new MovableClock();
  readonly #cri = new WatchedCri(() => this.#clock.wallMs());
  #node!: NodeApi;
  #last = 0;
  static async open(objects: readonly { readonly path: string; readonly body: object }[]): Promise<WatchedNode> {
    const watched = new WatchedNode();
    watched.#node = await NodeApi.open(watched.#cri, watched.#clock);
    for (const { path, body } of objects) await watched.#node.client.json({ method: "POST", path, body: body as never });
    return watched;
  }
  stop(): Promise<void> {
    return this.#node.stop();
  }

  readonly #seen = new Map<string, Promise<Seen>>();
  /** From the pod's creation until it is ready, has ended or is refused, and then until it is gone. The same pod is looked at once. */
  see(spec: object): Promise<Seen> {
    const key = JSON.stringify(spec);
    const seen = this.#seen.get(key) ?? this.#look(spec);
    this.#seen.set(key, seen);
    return seen;
  }
  async #look(spec: object): Promise<Seen> {
    const name = `pod-${String(++this.#last).padStart(4, "0")}`;
    const told = (more: object): string => this.#plain(name, JSON.stringify({ ...more, asked: this.#cri.asked.get(name) }, undefined, 1));
    try {
      const common = { nodeName: "n1", automountServiceAccountToken: false, terminationGracePeriodSeconds: 1 };
      const containers = [{ name: "c", image: "i" }];
      const whole = JSON.parse(JSON.stringify({ ...common, containers, ...spec }).replaceAll(OWN_NAME, name));
      await this.#node.pods().create({ metadata: { name }, spec: whole });
    } catch (error) {
      if (error instanceof StatusError) return { text: error.message.replaceAll(name, "POD"), isReady: false };
      throw error;
    }
    const { pod, events } = await until(`${JSON.stringify(spec)} is settled`, () => this.#settled(name));
    await this.#node.pods().delete(name, {});
    await this.#node.untilForgotten(name);
    return {
      text: told({ status: { ...pod.status, conditions: pod.status.conditions?.map((c) => [c.type, c.status, c.reason]) }, events }),
      isReady: isReady(pod),
    };
  }
  async #settled(name: string): Promise<{ readonly pod: Pod; readonly events: readonly string[] } | undefined> {
    const pod = await this.#node.pods().get(name);
    const { phase, initContainerStatuses = [], containerStatuses = [] } = pod.status;
    const states = [...initContainerStatuses, ...containerStatuses].map(({ state }) => state);
    const isOver = ["Failed", "Succeeded"].includes(phase ?? "") || states.some(({ waiting }) => waiting?.message !== undefined);
    if (isOver || (containerStatuses.length > 0 && isReady(pod))) return { pod, events: [] };
    const events = (await this.#warnings()).filter((text) => text.includes(name));
    return events.length > 0 ? { pod, events } : undefined;
  }
  #told: { readonly atMs: number; readonly warnings: Promise<readonly string[]> } | undefined;
  /** All pods ask for them: one list serves many. */
  #warnings(): Promise<readonly string[]> {
    const nowMs = performance.now();
    if (this.#told !== undefined && nowMs - this.#told.atMs < WARNINGS_MS) return this.#told.warnings;
    const listed = this.#node.client.resource<Event>(RESOURCES.events, "default").list({ fieldSelector: "type=Warning" });
    const warnings = listed.then(({ items }) =>
      items.map(({ involvedObject, reason, message }) => `${involvedObject.name} ${reason}: ${message}`),
    );
    this.#told = { atMs: nowMs, warnings };
    return warnings;
  }
  #plain(name: string, text: string): string {
    // Slices have them with underscores.
    const uid = /[\da-f]{8}([-_][\da-f]{4}){3}[-_][\da-f]{12}/g;
    const times = /\d{4}-\d\d-\d\dT[\d:.]+Z|"(startedMs|createdMs|finishedMs)":\d+/g;
    return text
      .replaceAll(name, "POD")
      .replaceAll(uid, "UID")
      .replaceAll(times, "TIME")
      .replaceAll(/\b(sandbox|container)-\d+/g, "$1")
      .replaceAll(/10\.0\.\d+\.\d+/g, "IP")
      .replaceAll(/in \d+(\.\d+)?m?s\b/g, "in TIME");
  }
}
