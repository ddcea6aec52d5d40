import { type ApiObject, type Resource, resource } from "../../../src/kube/api/index.ts";
import {
  type DeleteOptions,
  isAlreadyExists,
  isConflict,
  isNotFound,
  type ResourceClient,
  type RestClient,
} from "../../../src/kube/client/index.ts";
import type { Random } from "../../../src/lib/base/index.ts";
import { pause } from "../../../src/lib/host/index.ts";
import { insist, unless } from "../../chaos/loops/workload.ts";
import { pick } from "../../sim/weather.ts";
import { unsettled } from "../checker/final-state.ts";
import { isKind, type Kind, type Kinds } from "../checker/history.ts";
import { isDeleting } from "../checker/objects.ts";
import { BUILT_IN, type Recorder } from "./recorder.ts";

const POLL_MS = 100;
/** The longest wait of a history is for a lost node, and each new leader begins that minute again. */
const WAIT_MS_MAX = 240_000;

export interface Manifest {
  readonly metadata?: object;
  readonly spec?: object;
  readonly status?: object;
}

/** Makes the requests of one history. Each is repeated until it is answered, and returns once the recorder has seen its effect. */
export class User {
  readonly client: RestClient;
  readonly recorder: Recorder;
  readonly scope: string;
  readonly things: Resource;
  readonly deleted: string[] = [];
  readonly #random: Random;

  constructor(client: RestClient, recorder: Recorder, scope: string, random: Random) {
    this.client = client;
    this.recorder = recorder;
    this.scope = scope;
    this.things = resource(`${scope}.example.com`, "v1", "things", "Thing");
    this.#random = random;
  }

  pick<const T>(choices: readonly T[]): T {
    return pick(this.#random, choices);
  }
  /** Draws one number even from an empty list, so that a seed makes the same later choices on each cluster. */
  anyOf<T>(found: readonly T[]): T | undefined {
    return found[this.#random.uint32() % found.length];
  }
  all<K extends Kind>(kind: K): readonly Kinds[K][] {
    return this.recorder.objects(this.scope).filter((object) => isKind(object, kind));
  }
  api(kind: Kind): ResourceClient<ApiObject> {
    return this.client.resource(kind === "Thing" ? this.things : BUILT_IN[kind], this.scope);
  }
  insist<T>(what: string, act: () => Promise<T>): Promise<T> {
    return insist(what, act, this.client.clock);
  }

  create(kind: Kind, name: string, manifest: Manifest = {}): Promise<ApiObject> {
    const api = this.api(kind);
    const object = { ...manifest, metadata: { ...manifest.metadata, name } };
    return this.#write(`create ${kind} ${name}`, async () => (await api.create(object).catch(unless(isAlreadyExists))) ?? api.get(name));
  }
  patch(kind: Kind, name: string, patch: Manifest): Promise<ApiObject> {
    const options = patch.status === undefined ? {} : { subresource: "status" };
    return this.#write(`patch ${kind} ${name}`, () => this.api(kind).patch(name, "strategic", patch, options));
  }
  async #write(what: string, act: () => Promise<ApiObject>): Promise<ApiObject> {
    const object = await this.insist(what, act);
    await this.until(`the watch shows: ${what}`, () => this.recorder.hasSeen(object));
    return object;
  }
  async delete(object: ApiObject | undefined, propagationPolicy: DeleteOptions["propagationPolicy"] = "Background"): Promise<void> {
    if (object === undefined) return;
    const [kind, { name, uid }] = [object.kind as Kind, object.metadata];
    this.deleted.push(uid);
    const unlessGone = unless((error) => isNotFound(error) || isConflict(error));
    const isDeleted = (): boolean => this.all(kind).every((each) => each.metadata.uid !== uid || isDeleting(each));
    await this.insist(`delete ${kind} ${name}`, () =>
      this.api(kind).delete(name, { propagationPolicy, preconditions: { uid } }).catch(unlessGone),
    );
    await this.until(`${kind} ${name} is deleted`, isDeleted);
  }

  sleep(ms: number): Promise<void> {
    return pause(this.client.clock, ms);
  }
  until(what: string, holds: () => boolean | Promise<boolean>): Promise<void> {
    return this.#wait(async () => ((await holds()) ? [] : [`never: ${what}`]));
  }
  settle(): Promise<void> {
    return this.#wait(async () => unsettled(this.recorder.objects(this.scope)));
  }
  async #wait(findOpen: () => Promise<readonly string[]>): Promise<void> {
    for (let waitedMs = 0; ; waitedMs += POLL_MS) {
      const open = await findOpen();
      if (open.length === 0) return;
      if (waitedMs >= WAIT_MS_MAX) throw new Error(open.join("; "));
      await this.sleep(POLL_MS);
    }
  }
}
