import {
  encodeJson,
  equalJson,
  type GroupResource,
  type JsonObject,
  type KubeObject,
  StatusError,
  secondsText,
} from "../../../kube/meta/index.ts";
import { ownersAfterUpdate } from "../../../kube/patch/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { deleteObject, getStorageCodec, type Registry, type Target, type Writer } from "../registry/index.ts";
import { type CustomRules, customRow, type ResourceRow, type ResourceTable, Retirement, type ServedVersion } from "../resources/index.ts";
import type { CachedObject, Cacher } from "../storage/index.ts";
import {
  acceptedNames,
  CLEANUP,
  COMPLETED,
  IN_PROGRESS,
  NEVER,
  REMAINING,
  settledStatus,
  takenNames,
  withCondition,
} from "./conditions.ts";
import type { ConverterOf } from "./conversion/converter.ts";
import { servedDefinition } from "./definition.ts";
import { REMAINING_POLL_MS, REMAINING_TELL_MS, RETRY_MS, SWEEP_MS } from "./limits.ts";
import { child, flag, isTrue, specOf, statusOf, text, versionsOf } from "./read.ts";

export const CRD_RESOURCE = { group: "apiextensions.k8s.io", resource: "customresourcedefinitions" } as const satisfies GroupResource;
const SYSTEM = { name: "system:apiserver", uid: "", groups: ["system:masters"], extra: new Map() } as const;

interface DefinitionParts {
  readonly cacher: Cacher;
  readonly registry: Registry;
  readonly table: ResourceTable;
  readonly clock: Clock;
  readonly log: Log;
  readonly rules: CustomRules;
  readonly converterOf: ConverterOf;
}

/** What stays in memory about a definition: little, because there may be hundreds, and most are never used. */
interface Known {
  readonly name: string;
  readonly group: string;
  readonly accepted: JsonObject;
  readonly servedVersions: readonly string[];
  /** The definition without its schemas: all that its loop looks at. */
  readonly light: KubeObject;
  /** Identifies the data that the row was built from; a change leads to a new row. */
  readonly signature: string;
  /** The same for the data that watchers of its objects see. */
  readonly shape: string;
  readonly isTerminating: boolean;
  readonly revision: number;
  readonly row: ResourceRow | undefined;
  /** This lasts as long as the CRD's shape, so watches continue while the CRD is terminating, and see its objects deleted. */
  readonly retirement: Retirement;
}

/**
 * Keeps a resource row for each custom resource definition in the cache. Small loops accept names, set conditions, and delete the objects
 * of deleted definitions. Every master runs them: the one that loses a race finds the work done.
 */
export class CrdTracker {
  readonly #parts: DefinitionParts;
  readonly #row: ResourceRow;
  readonly #known = new Map<string, Known>();
  readonly #queue = new Set<string>();
  /** Since when the objects of a definition are being deleted. */
  readonly #waiting = new Map<string, number>();
  readonly #cleaning = new Set<string>();
  #busy = false;
  #stopped = false;

  constructor(parts: DefinitionParts) {
    this.#parts = parts;
    this.#row = parts.table.row(CRD_RESOURCE.group, CRD_RESOURCE.resource) as ResourceRow;
  }

  /** The cache is filled: rows are there when this returns. */
  start(): void {
    this.#readAll();
    this.#parts.cacher.subscribe(this.#prefix, {
      change: ({ key, object }) => (object ? this.#changed(object) : this.#gone(key.slice(this.#prefix.length))),
      broken: () => this.#readAll(),
    });
  }
  stop(): void {
    this.#stopped = true;
  }
  /** Returns the cached state of a kind's CRD, or undefined once it is deleted. */
  stateOf(group: string, resource: string): Pick<Known, "name" | "revision" | "isTerminating"> | undefined {
    return this.#known.get(`${resource}.${group}`);
  }

  /** Each once. */
  groupVersions(): readonly { readonly group: string; readonly version: string }[] {
    const all = [...this.#known.values()].flatMap(({ group, servedVersions }) => servedVersions.map((version) => ({ group, version })));
    return [...new Map(all.map((one) => [`${one.version}.${one.group}`, one])).values()];
  }

  get #prefix(): string {
    return this.#row.stored?.prefix as string;
  }
  #readAll(): void {
    const there = new Set<string>();
    for (const object of this.#parts.cacher.below(this.#prefix)) {
      there.add(object.key.slice(this.#prefix.length));
      // One whose key is away goes on as it was.
      if (object.isReadable) this.#changed(object);
    }
    for (const name of [...this.#known.keys()]) if (!there.has(name)) this.#gone(name);
  }

  /** A client of the store may have written any value. It must not keep the master from starting, or nothing could delete it. */
  #tryDecode(key: string, decode: () => KubeObject): KubeObject | undefined {
    try {
      return decode();
    } catch (error) {
      this.#parts.log.error("skipping a stored CRD that cannot be decoded", { key, why: (error as Error).message });
      return undefined;
    }
  }
  /** Decode here and drop the result: a decoded definition in the cache would take ten times its bytes. */
  #changed(object: CachedObject): void {
    const decode = (): KubeObject => getStorageCodec(this.#row).decode(object.value);
    const crd = this.#tryDecode(object.key, decode);
    if (crd === undefined) return;
    const name = crd.metadata.name ?? "";
    const old = this.#known.get(name);
    const definition = servedDefinition(crd, decode, this.#parts.converterOf(crd));
    const shape = encodeJson([crd.metadata.uid, crd.metadata.generation, acceptedNames(crd), definition === undefined]);
    const signature = `${shape} ${definition?.isTerminating} ${definition?.digest}`;
    const isTerminating = crd.metadata.deletionTimestamp !== undefined || isTrue(crd, "Terminating");
    const retirement = old?.shape === shape ? old.retirement : new Retirement(object.revision);
    const row = old?.signature === signature ? old.row : definition && customRow(definition, this.#parts.rules, retirement);
    this.#known.set(name, {
      name,
      group: text(specOf(crd), "group"),
      accepted: acceptedNames(crd),
      servedVersions: versionsOf(crd).flatMap((version) => (flag(version, "served") ? text(version, "name") : [])),
      light: withoutSchemas(crd),
      signature,
      shape,
      isTerminating,
      revision: object.revision,
      row,
      retirement,
    });
    if (old?.row !== row) this.#show(old?.row, row);
    if (old?.retirement !== retirement) old?.retirement.retire();
    this.#enqueue(name);
    if (encodeJson(old?.accepted) !== encodeJson(acceptedNames(crd))) this.#enqueueGroup(text(specOf(crd), "group"), name);
  }
  #gone(name: string): void {
    const old = this.#known.get(name);
    this.#known.delete(name);
    this.#waiting.delete(name);
    if (old === undefined) return;
    const { row, retirement } = old;
    this.#show(row, undefined);
    retirement.retire();
    this.#enqueueGroup(old.group, name);
    if (row) this.#parts.clock.after(SWEEP_MS, () => void this.#sweep(name, row).catch(() => undefined));
  }
  /**
   * Deletes objects that were stored after the definition was gone, by a master that learned of its deletion late. They would be invisible,
   * and never be deleted.
   */
  async #sweep(name: string, row: ResourceRow): Promise<void> {
    const { cacher, registry, table } = this.#parts;
    const isGone = (): boolean => !this.#stopped && !this.#known.has(name) && table.row(row.group, row.resource) === undefined;
    if (!isGone() || !(await cacher.current())) return;
    for (const object of [...cacher.below(row.stored?.prefix as string)])
      if (isGone()) await registry.store.delete(object.key, object.revision);
  }
  #show(before: ResourceRow | undefined, after: ResourceRow | undefined): void {
    const { table } = this.#parts;
    // A built-in kind of that name comes first.
    const isOurs = (row: ResourceRow): boolean => table.row(row.group, row.resource)?.custom !== undefined;
    if (before && (after === undefined || after.resource !== before.resource) && isOurs(before))
      table.delete(before.group, before.resource);
    if (after && (table.row(after.group, after.resource) === undefined || isOurs(after))) table.set(after);
  }

  // ---------------------------------------------------------------- the loops

  /** Enqueues the definitions of a group that wait for names, which may be free now. */
  #enqueueGroup(group: string, but: string): void {
    for (const { name, group: of, light, accepted } of this.#known.values())
      if (name !== but && of === group && !equalJson(child(specOf(light), "names"), accepted)) this.#enqueue(name);
  }
  #enqueue(name: string): void {
    this.#queue.add(name);
    if (!this.#busy) void this.#work();
  }
  #later(name: string, delayMs: number): void {
    this.#parts.clock.after(delayMs, () => {
      if (!this.#stopped && this.#known.has(name)) this.#enqueue(name);
    });
  }
  async #work(): Promise<void> {
    this.#busy = true;
    // Wait until all changes of this delivery are in `#known`, and then handle them together.
    await Promise.resolve();
    for (let [name] = this.#queue; name !== undefined && !this.#stopped; [name] = this.#queue) {
      this.#queue.delete(name);
      await this.#settle(name).catch((error: unknown) => this.#failed(name as string, error));
    }
    this.#busy = false;
  }
  #failed(name: string, error: unknown): void {
    const reason = error instanceof StatusError ? error.status.reason : undefined;
    if (reason === "NotFound") return;
    this.#parts.log.debug("custom resource definition failed, retrying", { name, why: String(error) });
    this.#later(name, RETRY_MS);
  }

  async #settle(name: string): Promise<void> {
    const crd = this.#known.get(name)?.light;
    if (crd === undefined) return;
    if (!equalJson(this.#wanted(crd), statusOf(crd))) {
      await this.#write(name, (live) => ({ ...live, status: this.#wanted(live) }));
      return;
    }
    if (crd.metadata.deletionTimestamp && crd.metadata.finalizers?.includes(CLEANUP)) this.#beginCleanUp(crd);
  }
  #wanted(crd: KubeObject): JsonObject {
    const others = [...this.#known.values()].filter((k) => k.group === text(specOf(crd), "group") && k.name !== crd.metadata.name);
    return settledStatus(crd, takenNames(others.map((k) => k.accepted)), this.#now());
  }
  #now(): string {
    return secondsText(this.#parts.clock.wallMs());
  }

  /**
   * Deletes the objects first, and the definition last. Runs outside of the queue, because there may be many objects, and other definitions
   * must not wait for them.
   */
  #beginCleanUp(crd: KubeObject): void {
    const name = crd.metadata.name ?? "";
    if (this.#cleaning.has(name)) return;
    this.#cleaning.add(name);
    this.#cleanUp(crd)
      .catch((error: unknown) => this.#failed(name, error))
      .finally(() => this.#cleaning.delete(name));
  }
  async #cleanUp(crd: KubeObject): Promise<void> {
    const name = crd.metadata.name ?? "";
    const row = this.#known.get(name)?.row;
    if (row === undefined || !isTrue(crd, "Established")) return this.#release(crd, NEVER);
    const tell = (condition: typeof COMPLETED): Promise<void> =>
      this.#write(name, (live) => (isSame(live, crd) ? { ...live, status: withCondition(statusOf(live), condition, this.#now()) } : live));
    if (!this.#waiting.has(name)) {
      await tell(IN_PROGRESS);
      this.#waiting.set(name, this.#parts.clock.monotonicMs());
    }
    if (await this.#deleteObjects(crd, row)) {
      this.#waiting.delete(name);
      return this.#release(crd, COMPLETED);
    }
    const since = this.#parts.clock.monotonicMs() - (this.#waiting.get(name) ?? 0);
    if (since > REMAINING_TELL_MS) await tell(REMAINING);
    this.#later(name, REMAINING_POLL_MS);
  }
  #release(crd: KubeObject, condition: typeof COMPLETED): Promise<void> {
    return this.#write(crd.metadata.name ?? "", (live) => {
      if (!isSame(live, crd)) return live;
      const finalizers = (live.metadata.finalizers ?? []).filter((f) => f !== CLEANUP);
      const { finalizers: _, ...metadata } = live.metadata;
      return {
        ...live,
        metadata: finalizers.length === 0 ? metadata : { ...metadata, finalizers },
        status: withCondition(statusOf(live), condition, this.#now()),
      };
    });
  }
  /**
   * Returns true when no object is left. Another master may have finished the work, and a new definition may have the same name: its
   * objects must stay.
   */
  async #deleteObjects(crd: KubeObject, row: ResourceRow): Promise<boolean> {
    const { cacher, registry } = this.#parts;
    const isOurs = (): boolean => this.#known.get(crd.metadata.name ?? "")?.light.metadata.uid === crd.metadata.uid;
    const objects = (): readonly CachedObject[] => [...cacher.below(row.stored?.prefix as string)];
    if (!(await cacher.current())) return false;
    for (const object of objects()) {
      if (!isOurs()) return false;
      const { name = "", namespace = "", uid } = object.object(getStorageCodec(row).decode).metadata;
      const target: Target = { row, version: row.versions[0] as ServedVersion, namespace, name, part: undefined };
      const options = uid === undefined ? {} : { preconditions: { uid } };
      await deleteObject(registry, target, options, this.#writer(), () => {}).catch(unlessGone);
    }
    return (await cacher.current()) && isOurs() && objects().length === 0;
  }

  #writer(): Writer {
    return { user: SYSTEM, fieldManager: "kube-apiserver", dryRun: false, nowMs: this.#parts.clock.wallMs(), warn: () => {} };
  }
  async #write(name: string, change: (live: KubeObject) => KubeObject): Promise<void> {
    const part = this.#row.subresources.find((s) => s.kind === "part" && s.name === "status");
    const target: Target = {
      row: this.#row,
      version: this.#row.versions[0] as ServedVersion,
      namespace: "",
      name,
      part: part?.kind === "part" ? part : undefined,
    };
    const merge = (live: KubeObject | undefined): KubeObject => this.#owned(live as KubeObject, change(live as KubeObject));
    await this.#parts.registry.write(target, { on: "object", merge }, this.#writer());
  }
  #owned(live: KubeObject, object: KubeObject): KubeObject {
    const schema = (this.#row.versions[0] as ServedVersion).schema();
    return ownersAfterUpdate(live, object, {
      kind: schema,
      apiVersion: live.apiVersion,
      manager: "kube-apiserver",
      subresource: "status",
      now: this.#now(),
      resetFields: [["spec"]],
      convert: (o, _from, to) => (to === live.apiVersion ? { object: o, kind: schema } : undefined),
    });
  }
}
function withoutSchemas(crd: KubeObject): KubeObject {
  const { versions: _, ...spec } = specOf(crd);
  const { managedFields: __, ...metadata } = crd.metadata;
  return { ...crd, metadata, spec };
}
/** The definition that is going, not a new one of its name. */
const isSame = (live: KubeObject, crd: KubeObject): boolean =>
  live.metadata.uid === crd.metadata.uid && Boolean(live.metadata.deletionTimestamp);
/** Gone, or another object of that name by now. */
function unlessGone(error: unknown): void {
  if (!(error instanceof StatusError) || (error.status.reason !== "NotFound" && error.status.reason !== "Conflict")) throw error;
}
