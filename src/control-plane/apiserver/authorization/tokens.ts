import { createHash } from "node:crypto";
import type { JsonObject } from "../../../kube/meta/index.ts";
import type { Clock, Log } from "../../../lib/host/index.ts";
import { userOf } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import { ISSUER, type TokenAnswer, type TokenSource } from "../tokens/index.ts";
import type { ServerAt } from "../webhooks/index.ts";
import { TOKEN_REVIEW_MS_MAX, TOKEN_TTL_MS } from "./limits.ts";
import { Remembered } from "./remembered.ts";
import { Reviewer } from "./reviewer.ts";

/** Configures a token webhook: its address, the version of its TokenReviews (v1 by default), and how long its responses are cached. */
export type TokenReviewer = ServerAt & { readonly reviewVersion?: "v1" | "v1beta1"; readonly ttlMs?: number };

/** Tokens that a server elsewhere knows: it is asked with a TokenReview. */
export class WebhookTokens implements TokenSource {
  readonly #reviewer: Reviewer;
  readonly #at: TokenReviewer;
  readonly #log: Log;
  readonly #known: Remembered<TokenAnswer | undefined>;

  constructor(at: TokenReviewer, { clock, log }: { readonly clock: Pick<Clock, "monotonicMs">; readonly log: Log }) {
    this.#reviewer = new Reviewer(at);
    this.#at = at;
    this.#log = log;
    this.#known = new Remembered(clock);
  }

  /** Undefined: it does not know the token for these audiences, or does not answer. */
  async check(token: string, audiences: readonly string[], own: readonly string[] = [ISSUER]): Promise<TokenAnswer | undefined> {
    // Tokens themselves are not kept in memory for minutes.
    const key = createHash("sha256")
      .update(JSON.stringify([token, audiences]))
      .digest("base64");
    return this.#known
      .of(
        key,
        () => this.#ask(token, audiences, own),
        () => this.#at.ttlMs ?? TOKEN_TTL_MS,
      )
      .catch((error: Error) => {
        this.#log.warn("token webhook failed", { why: error.message });
        return undefined;
      });
  }
  async #ask(token: string, audiences: readonly string[], own: readonly string[]): Promise<TokenAnswer | undefined> {
    const review = {
      kind: "TokenReview",
      apiVersion: `authentication.k8s.io/${this.#at.reviewVersion ?? "v1"}`,
      metadata: {},
      spec: { token, audiences: [...audiences] },
    };
    const { authenticated, user, audiences: named } = await this.#reviewer.review(review, TOKEN_REVIEW_MS_MAX);
    // A server that names no audiences does not know of them: its tokens are for the API.
    const given = Array.isArray(named) && named.length > 0 ? named : own;
    const common = audiences.filter((audience) => given.includes(audience));
    if (authenticated !== true || common.length === 0) return undefined;
    return { kind: "valid", user: userIn(user as JsonObject), audiences: common };
  }
}

function userIn({ username, uid, groups, extra }: JsonObject): User {
  const values = Object.entries((extra ?? {}) as Readonly<Record<string, readonly string[]>>);
  return userOf(String(username ?? ""), (groups ?? []) as readonly string[], { uid: String(uid ?? ""), extra: new Map(values) });
}
