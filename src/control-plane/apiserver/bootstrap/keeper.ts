import type { KubeObject } from "../../../kube/meta/index.ts";
import { type Clock, DelayedTask, type Log } from "../../../lib/host/index.ts";
import { type ApiRequest, type ApiResponse, systemRequest } from "../chain/index.ts";
import { keyOf, type Target } from "../registry/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { CacheChange } from "../storage/index.ts";
import type { Api } from "../verbs/index.ts";
import {
  type BootstrapFacts,
  createMissing,
  FLOW_CONTROL,
  FLOW_CONTROL_MANAGER,
  keptObjects,
  MANAGER,
  rightsObjects,
  targetOf,
  withDefaults,
} from "./bootstrap.ts";
import { revisionOf } from "./revision.ts";
import { reconcile } from "./rights.ts";

/** Kubernetes looks every ten seconds or every minute; here a change is the reason to look, so that a cluster at rest does nothing. */
const SETTLE_MS = 1_000;
const AGAIN_MS = 5_000;
const FAILURE_MIN = 400;
/** The object was changed or deleted meanwhile: the watch brings that, and it is looked at again. */
const OVERTAKEN = [404, 409];

export interface ObjectKeeperParts {
  readonly api: () => Api;
  readonly facts: BootstrapFacts;
  readonly clock: Clock;
  readonly log: Log;
  readonly reader: Pick<ObjectReader, "get">;
  /** Through the server's whole chain. */
  readonly send: (request: ApiRequest) => Promise<ApiResponse>;
}

/** Brings back built-in objects that were deleted, and flow control that was changed. All masters do so: only one write of them succeeds. */
export class ObjectKeeper {
  readonly #x: ObjectKeeperParts;
  readonly #objects: readonly KubeObject[];
  readonly #looking: DelayedTask;
  #unsubscribe: readonly (() => void)[] = [];
  /** Roles and bindings are looked at once, since an administrator may change them while the API runs. */
  #hasRights: boolean;

  constructor(parts: ObjectKeeperParts) {
    this.#x = parts;
    this.#objects = keptObjects(parts.facts);
    this.#hasRights = parts.facts.keepsRoles ?? false;
    const failed = (error: Error): void => parts.log.warn("cannot reconcile built-in objects", { why: error.message });
    this.#looking = new DelayedTask({ clock: parts.clock, onError: failed, rerunDelayMs: AGAIN_MS, run: () => this.#look() });
  }
  /** Call this once the initial objects exist. Resolves after the first attempt to repair roles and bindings. */
  async start(): Promise<void> {
    const api = this.#x.api();
    const kept = new Map(
      this.#objects.flatMap((object) => (targetOf(api, object) ? [[keyOf(targetOf(api, object) as never), object]] : [])),
    );
    const look = (): void => this.#looking.scheduleAfter(SETTLE_MS);
    const change = ({ key, object }: CacheChange): void => {
      const known = kept.get(key);
      if (known !== undefined && (object === undefined || isFlowControl(known))) look();
    };
    const prefixes = new Set([...kept.values()].map((object) => targetOf(api, object)?.row.stored?.prefix ?? ""));
    this.#unsubscribe = [...prefixes].map((prefix) => api.cacher.subscribe(prefix, { change, broken: look }));
    // The next pass retries a failed attempt, and logs its error.
    await this.#restoreAllRights().catch(() => {});
    look();
  }
  stop(): void {
    this.#looking.stop();
    for (const end of this.#unsubscribe) end();
  }

  async #look(): Promise<boolean> {
    await createMissing(this.#x.api(), this.#objects, this.#x.facts);
    for (const object of this.#objects) if (isFlowControl(object)) await this.#revise(object);
    await this.#restoreAllRights();
    return true;
  }
  async #restoreAllRights(): Promise<void> {
    if (!this.#hasRights) for (const object of rightsObjects()) await this.#restoreRights(object);
    this.#hasRights = true;
  }
  async #revise(object: KubeObject): Promise<void> {
    const target = targetOf(this.#x.api(), object);
    if (target === undefined) return;
    const current = await this.#read(target);
    const body = current && revisionOf(current, withDefaults(object, target));
    if (body !== undefined) await this.#write("PUT", target, body, FLOW_CONTROL_MANAGER);
  }
  async #restoreRights(object: KubeObject): Promise<void> {
    const target = targetOf(this.#x.api(), object);
    const current = target && (await this.#read(target));
    if (target === undefined || current === undefined) return;
    const next = reconcile(current, withDefaults(object, target));
    if (next.kind === "update") await this.#write("PUT", target, next.object, MANAGER);
    if (next.kind !== "replace") return;
    const { uid } = current.metadata;
    await this.#write("DELETE", target, { apiVersion: "v1", kind: "DeleteOptions", preconditions: { uid } }, MANAGER);
    await this.#x.api().cacher.current();
    await createMissing(this.#x.api(), [object], this.#x.facts);
  }
  #read({ row, namespace, name }: Target) {
    return this.#x.reader.get(row.group, row.resource, namespace, name);
  }
  async #write(method: "PUT" | "DELETE", { row, version, namespace, name }: Target, body: object, manager: string): Promise<void> {
    const place = namespace === "" ? "" : `/namespaces/${namespace}`;
    const url = `/apis/${row.group}/${version.name}${place}/${row.resource}/${name}${method === "PUT" ? `?fieldManager=${manager}` : ""}`;
    const { code } = await this.#x.send(systemRequest({ method, url, type: "application/json", body }));
    if (code >= FAILURE_MIN && !OVERTAKEN.includes(code)) throw new Error(`${url} answered ${code}`);
    if (code < FAILURE_MIN && method === "PUT") this.#x.log.info("built-in object repaired", { kind: row.kind, name });
  }
}
const isFlowControl = ({ apiVersion }: KubeObject): boolean => apiVersion.startsWith(FLOW_CONTROL);
