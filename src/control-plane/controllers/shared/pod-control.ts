import pLimit from "p-limit";
import { type Pod, type PodTemplateSpec, RESOURCES } from "../../../kube/api/index.ts";
import { type ApiObject, isConflict, isNamespaceTerminating, isNotFound, type ResourceClient } from "../../../kube/client/index.ts";
import type { Expectations } from "../framework/expectations.ts";
import { POD_WRITES_MAX } from "../framework/limits.ts";
import { slowStart } from "../framework/slow-start.ts";
import type { ControllerContext } from "../framework/types.ts";
import { createNamed, generatedName, podFrom } from "./create.ts";
import { isBeingDeleted } from "./pods.ts";
import { TerminatingBrake } from "./terminating.ts";

/** A pod to be made. `generateName`: what its name begins with; the rest is drawn. */
export interface PodDraft {
  readonly template: PodTemplateSpec;
  readonly generateName: string;
}

/**
 * Creates and deletes pods for an owner, and writes the events. The caller records its expectations under `key` first. Failed calls are
 * subtracted here: otherwise the owner would wait for changes that never come.
 */
export class PodControl {
  readonly #x: ControllerContext;
  readonly #expected: Expectations;
  readonly #brake: TerminatingBrake;
  readonly #limitWrites = pLimit(POD_WRITES_MAX);
  constructor(context: ControllerContext, expected: Expectations) {
    this.#x = context;
    this.#expected = expected;
    this.#brake = new TerminatingBrake(context.clock);
  }

  /** How many were created, and the error of the last batch, if one failed. */
  async create(
    key: string,
    owner: ApiObject,
    count: number,
    draft: (i: number) => PodDraft,
  ): Promise<{ readonly done: number; readonly error: unknown }> {
    const pods = this.#podsOf(owner);
    const made = await slowStart(count, async (i) => {
      try {
        const { template, generateName } = draft(i);
        const object = podFrom(owner, template, { name: generatedName(generateName, this.#x.random), generateName });
        const pod = await this.#limitWrites(() => this.#brake.run(owner, () => createNamed(pods, object, owner.metadata.uid)));
        this.#x.events.event(owner, "Normal", "SuccessfulCreate", `Created pod: ${pod.metadata.name}`);
      } catch (error) {
        this.#expected.added(key);
        if (!isNamespaceTerminating(error))
          this.#x.events.event(owner, "Warning", "FailedCreate", `Error creating: ${(error as Error).message}`);
        throw error;
      }
    });
    this.#expected.added(key, made.skipped);
    // A terminating namespace ends the batches like any refusal, but the owner is about to be deleted, and needs no retry.
    return isNamespaceTerminating(made.error) ? { done: made.done, error: undefined } : made;
  }

  /** All are tried; the first error. */
  async delete(key: string, owner: ApiObject, surplus: readonly Pod[]): Promise<unknown> {
    const pods = this.#podsOf(owner);
    const results = await Promise.allSettled(
      surplus.map(async (pod) => {
        try {
          await this.#limitWrites(() => pods.delete(pod.metadata.name, { preconditions: { uid: pod.metadata.uid } }));
          this.#x.events.event(owner, "Normal", "SuccessfulDelete", `Deleted pod: ${pod.metadata.name}`);
        } catch (error) {
          this.#expected.deleted(key, pod.metadata.uid);
          // Gone, or another one under its name.
          if (isNotFound(error) || isConflict(error)) return;
          this.#x.events.event(owner, "Warning", "FailedDelete", `Error deleting: ${(error as Error).message}`);
          throw error;
        }
      }),
    );
    return results.find((r) => r.status === "rejected")?.reason;
  }

  /** The cache shows a change of an owner's pod: it may be what was expected. */
  seen(key: string, pod: Pod, change: { readonly kind: "add" | "update" | "delete"; readonly old: Pod | undefined }): void {
    const { kind, old } = change;
    if (kind === "delete" || (isBeingDeleted(pod) && (kind === "add" || !isBeingDeleted(old ?? pod))))
      this.#expected.deleted(key, pod.metadata.uid);
    else if (kind === "add") this.#expected.added(key);
  }

  #podsOf(owner: ApiObject): ResourceClient<Pod> {
    return this.#x.client.resource<Pod>(RESOURCES.pods, owner.metadata.namespace);
  }
}
