import type { ControllerContext, ControllerDefinition } from "../../../../src/control-plane/controllers/framework/types.ts";
import type { ApiObject, Resource } from "../../../../src/kube/client/index.ts";
import { Indexer } from "../../../../src/kube/client/indexer.ts";
import type { Handlers } from "../../../../src/kube/client/informer.ts";
import { LATEST_RELEASE, StatusError } from "../../../../src/kube/meta/index.ts";
import { createNodeRandom } from "../../../../src/lib/host/node/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { words } from "./table.ts";

/** What happens before one pass of a controller. Its caches never show its own writes, unless a step puts them there. */
export interface Step {
  readonly put?: readonly ApiObject[];
  readonly remove?: readonly ApiObject[];
  /** These reach the caches just after the pass has read the pods. */
  readonly during?: readonly ApiObject[];
  /** Reads from the server return these, and otherwise what is cached. */
  readonly server?: readonly ApiObject[];
  /** The server refuses each request whose description begins with a key, and gives the value as its reason. */
  readonly refuse?: Readonly<Record<string, keyof typeof CODES>>;
  readonly waitMs?: number;
}
const CODES = { Forbidden: 403, NotFound: 404, Conflict: 409, AlreadyExists: 409 };
/** Describes a write, or returns undefined to leave it out of the table. */
export type Describe = (verb: string, kind: string, object: ApiObject) => string | undefined;

export class Cache {
  readonly lister = new Indexer<ApiObject>();
  readonly addIndex = this.lister.addIndex.bind(this.lister);
  revision = "1";
  handlers: Handlers<ApiObject> = {};
  addHandlers(handlers: Handlers<ApiObject>): void {
    this.handlers = handlers;
  }
}

/** Runs one controller on scripted caches and responses, for the decisions that lie outside its plan. */
class Script {
  readonly #caches = new Map<string, Cache>();
  readonly #describe: Describe;
  readonly #log: string[] = [];
  #step: Step = {};
  #version = 1;
  constructor(describe: Describe) {
    this.#describe = describe;
  }

  async play(row: ControllerDefinition, steps: readonly Step[]): Promise<string> {
    const clock = new MovableClock();
    const controller = row.create(this.#context(clock));
    const keys = new Set<string>();
    for (const watch of controller.watches) watch.start(Object.assign((key: string) => void keys.add(key), { after: () => {} }));
    // An hour ends the checks that follow a takeover.
    clock.advance(3_600_000);
    const passes: string[] = [];
    for (const step of steps) {
      this.#begin(step);
      clock.advance(step.waitMs ?? 0);
      for (const key of [...keys]) {
        keys.delete(key);
        await controller.reconcile(key).catch(() => {
          this.#log.push("retry");
          keys.add(key);
        });
      }
      passes.push(words(...this.#log.splice(0)));
    }
    return passes.join(" | ");
  }
  #begin(step: Step): void {
    this.#step = step;
    for (const object of step.put ?? []) this.#put(object);
    for (const object of step.remove ?? []) {
      const { lister, handlers } = this.#cache(object.kind);
      lister.delete(`ns/${object.metadata.name}`);
      handlers.delete?.(object);
    }
    const { lister } = this.#cache("Pod");
    const late = [...(step.during ?? [])];
    lister.by = (index, value) => {
      for (const object of late.splice(0)) queueMicrotask(() => this.#put(object));
      return Indexer.prototype.by.call(lister, index, value);
    };
  }
  #put(object: ApiObject): void {
    const cache = this.#cache(object.kind);
    const key = `ns/${object.metadata.name}`;
    const old = cache.lister.get(key);
    cache.lister.set(object, key);
    cache.revision = String(this.#version);
    if (old === undefined) cache.handlers.add?.(object, false);
    else cache.handlers.update?.(old, object);
  }
  #cache(kind: string): Cache {
    const cache = this.#caches.get(kind) ?? new Cache();
    this.#caches.set(kind, cache);
    return cache;
  }
  #context(clock: MovableClock): ControllerContext {
    return {
      clock,
      random: createNodeRandom(),
      release: LATEST_RELEASE,
      informers: { of: ({ kind }: Resource) => this.#cache(kind) },
      client: { resource: ({ kind }: Resource) => this.#client(kind) },
      events: { event: (_: unknown, type: string, reason: string) => type === "Warning" && this.#log.push(reason) },
    } as unknown as ControllerContext;
  }
  #client(kind: string): object {
    const get = async (name: string) => this.#step.server?.find((o) => o.kind === kind) ?? this.#cache(kind).lister.named("ns", name);
    const write = (verb: string) => async (target: ApiObject | string) => {
      const object = (typeof target === "string" ? await get(target) : target) as ApiObject;
      const text = this.#describe(verb, kind, object);
      if (text !== undefined) this.#log.push(text);
      const [, reason] = Object.entries(this.#step.refuse ?? {}).find(([prefix]) => text?.startsWith(prefix)) ?? [];
      if (reason !== undefined) throw new StatusError({ reason, code: CODES[reason], message: reason } as never);
      return { ...object, metadata: { ...object.metadata, resourceVersion: String(++this.#version) } };
    };
    const verbs = {
      get,
      create: write("create"),
      update: write("update"),
      updateStatus: write("status"),
      patch: write("patch"),
      delete: write("delete"),
    };
    return { ...verbs, unread: verbs };
  }
}

/** Returns a function that plays steps, and lists the writes and warnings of each pass. */
export const scripted =
  (row: ControllerDefinition, describe: Describe) =>
  (steps: readonly Step[]): Promise<string> =>
    new Script(describe).play(row, steps);
