import type { ApiRequest, Authenticated, Authenticator, CredentialNotes } from "../chain/index.ts";
import type { User } from "../resources/index.ts";
import { bearerToken, ISSUER, type TokenAnswer } from "./authenticator.ts";

/** One way to validate tokens. `own` holds the API's audiences. `check` resolves to undefined if this source does not recognize the token. */
export interface TokenSource {
  check(token: string, audiences: readonly string[], own?: readonly string[]): Promise<TokenAnswer | undefined>;
}
/** What a token stands for, without the audiences that it is for. */
export type Identified =
  { readonly kind: "user"; readonly user: User; readonly untilMs?: number } | { readonly kind: "refused"; readonly why: string };

/** Tokens that were made for this API and say nothing of other servers. They are worth nothing where another audience is asked for. */
export const forApiServerAudience = (identify: (token: string) => Promise<Identified | undefined>): TokenSource => ({
  check: async (token, audiences, own = [ISSUER]) => {
    const common = audiences.filter((audience) => own.includes(audience));
    const found = common.length === 0 ? undefined : await identify(token);
    if (found === undefined || found.kind === "refused") return found && { kind: "invalid", why: found.why };
    return { kind: "valid", user: found.user, audiences: common, ...(found.untilMs === undefined ? {} : { untilMs: found.untilMs }) };
  },
});

/** All that know tokens, in order: for requests and for TokenReviews alike, so that a review says what a login does. */
export class TokenSources implements Authenticator {
  readonly #sources: readonly TokenSource[];
  readonly #own: readonly string[];
  constructor(sources: readonly TokenSource[], own: readonly string[] = [ISSUER]) {
    this.#own = own;
    this.#sources = sources;
  }

  /** The first source that accepts the token decides. If none does, the last rejection gives the reason. `audiences` defaults to the API's own. */
  async check(token: string, audiences: readonly string[]): Promise<TokenAnswer> {
    let why = "invalid bearer token";
    let notes: CredentialNotes | undefined;
    for (const source of this.#sources) {
      const answer = await source.check(token, audiences.length === 0 ? this.#own : audiences, this.#own);
      if (answer?.kind === "valid") return answer;
      if (answer !== undefined) [why, notes] = [answer.why, notes ?? answer.notes];
    }
    return { kind: "invalid", why, ...(notes === undefined ? {} : { notes }) };
  }

  async authenticate(request: ApiRequest): Promise<Authenticated> {
    const token = bearerToken(request);
    if (token === undefined) return { kind: "none" };
    const answer = await this.check(token, this.#own);
    const notes = answer.notes === undefined ? {} : { notes: answer.notes };
    if (answer.kind === "invalid") return { kind: "refused", why: answer.why, ...notes };
    return { kind: "user", user: answer.user, ...(answer.untilMs === undefined ? {} : { untilMs: answer.untilMs }), ...notes };
  }
}
