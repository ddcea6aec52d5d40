import pLimit from "p-limit";
import { type ApiObject, isExpired, type Resource, type RestClient, StatusError } from "../../../kube/client/index.ts";
import { ignoreNotFoundOrConflict } from "../shared/gone.ts";
import { PAGE_OBJECTS, REWRITES_MAX } from "./limits.ts";
import type { Progress } from "./plan.ts";

export const MIGRATOR = "storage-version-migrator-controller";

type PageResult =
  | { readonly kind: "more" | "done" }
  /** The error may pass, so the next call retries the same page. */
  | { readonly kind: "transient"; readonly error: Error }
  /** The API refuses to write an object, so the migration cannot succeed. */
  | { readonly kind: "refused"; readonly error: Error };

/** The API has refused the request itself, as opposed to being overloaded, unreachable or unable to authenticate it for now. */
const isRefusal = (error: unknown): error is StatusError =>
  error instanceof StatusError && error.status.code < 500 && ![401, 429].includes(error.status.code);

/**
 * Rewrites the objects of one migration, page by page. Its position is only in memory: a new leader lists from the start again, and skips
 * the objects whose resource version shows that they were written since the migration began.
 */
export class Rewriter {
  readonly uid: string;
  readonly #client: RestClient;
  readonly #beganAt: bigint;
  readonly #limit = pLimit(REWRITES_MAX);
  #continueToken = "";
  #visited = 0;
  #remaining = 0;
  #isDone = false;
  constructor(client: RestClient, { uid, resourceVersion }: { readonly uid: string; readonly resourceVersion: string }) {
    this.uid = uid;
    this.#client = client;
    this.#beganAt = BigInt(resourceVersion);
  }

  get progress(): Progress {
    return { remaining: this.#remaining, total: this.#visited + this.#remaining };
  }

  async rewritePage(resource: Resource): Promise<PageResult> {
    if (this.#isDone) return { kind: "done" };
    try {
      const position = this.#continueToken === "" ? {} : { continue: this.#continueToken };
      const page = await this.#client.metadata(resource).list({ limit: PAGE_OBJECTS, ...position });
      const after = page.remainingItemCount ?? 0;
      const results = await Promise.allSettled(page.items.map((object) => this.#limit(() => this.#rewrite(resource, object))));
      const errors = results.flatMap((result) => (result.status === "rejected" ? [result.reason as Error] : []));
      if (errors[0] !== undefined) {
        this.#remaining = page.items.length + after;
        const refusal = errors.find(isRefusal);
        return refusal === undefined ? { kind: "transient", error: errors[0] } : { kind: "refused", error: refusal };
      }
      this.#visited += page.items.length;
      this.#remaining = after;
      this.#continueToken = page.continue;
      this.#isDone = page.continue === "";
      return { kind: this.#isDone ? "done" : "more" };
    } catch (error) {
      if (!isExpired(error)) return { kind: "transient", error: error as Error };
      // After a compaction, the API offers a token that goes on at the same key in the current state. Newer objects need no rewrite.
      this.#continueToken = (error as StatusError).status.metadata?.continue ?? "";
      if (this.#continueToken === "") this.#visited = 0;
      return { kind: "more" };
    }
  }

  /** The API stores an unchanged object again if it is stored in another version or under another key. */
  async #rewrite(resource: Resource, { metadata: { namespace, name, resourceVersion } }: ApiObject): Promise<void> {
    if (BigInt(resourceVersion) > this.#beganAt) return;
    // After a conflict, someone else has written the object, which migrates it too.
    await this.#client
      .resource(resource, namespace)
      .unread.patch(name, "merge", { metadata: { resourceVersion } }, { fieldManager: MIGRATOR })
      .catch(ignoreNotFoundOrConflict);
  }
}
