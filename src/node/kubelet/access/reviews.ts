import { createHash } from "node:crypto";
import type { RestClient } from "../../../kube/client/index.ts";
import { encodeJson, listKey } from "../../../lib/base/index.ts";
import type { Clock } from "../../../lib/host/index.ts";
import type { IncomingRequest } from "../../../lib/http/types.ts";
import { KeptAnswers } from "./answers.ts";
import { bearerToken, callerByCertificate, type FrontProxy } from "./credentials.ts";
import { ALLOWED_MS, REFUSED_MS, TOKEN_MS } from "./limits.ts";
import type { Access, Caller, Question } from "./types.ts";

export interface ApiAccessOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  /** If missing, callers cannot act for other users. */
  readonly frontProxy?: () => FrontProxy | undefined;
}

/** Checks tokens and permissions with API reviews, as a kubelet does, and caches the answers. */
export class ApiReviewAuthorizer implements Access {
  readonly #o: ApiAccessOptions;
  readonly #decisions: KeptAnswers<boolean>;
  readonly #tokens: KeptAnswers<Caller | undefined>;
  constructor(options: ApiAccessOptions) {
    this.#o = options;
    this.#decisions = new KeptAnswers(options.clock, (isAllowed) => (isAllowed ? ALLOWED_MS : REFUSED_MS));
    this.#tokens = new KeptAnswers(options.clock, () => TOKEN_MS);
  }

  async identify(request: IncomingRequest): Promise<Caller | undefined> {
    const certified = callerByCertificate(request, this.#o.clock.wallMs(), this.#o.frontProxy?.());
    if (certified !== undefined) return certified;
    const token = bearerToken(request);
    if (token === undefined) return undefined;
    // Only a hash of the token is stored.
    const key = createHash("sha256").update(token).digest("base64");
    return this.#tokens.of(key, () => this.#reviewToken(token));
  }

  allows(caller: Caller, question: Question): Promise<boolean> {
    const { name, uid, groups, extra } = caller;
    const key = listKey([name, uid, encodeJson(groups), encodeJson(extra), encodeJson(question)]);
    return this.#decisions.of(key, () => this.#reviewAccess(caller, question));
  }

  async #reviewToken(token: string): Promise<Caller | undefined> {
    const { status } = await this.#ask<TokenReviewStatus>("authentication", "TokenReview", { token });
    const user = status?.authenticated === true ? status.user : undefined;
    if (user?.username === undefined) return undefined;
    return { name: user.username, uid: user.uid ?? "", groups: user.groups ?? [], extra: user.extra ?? {} };
  }
  async #reviewAccess({ name, uid, groups, extra }: Caller, question: Question): Promise<boolean> {
    const attributes = "path" in question ? { nonResourceAttributes: question } : { resourceAttributes: question };
    const spec = { user: name, uid, groups, extra, ...attributes };
    const { status } = await this.#ask<{ readonly allowed?: boolean }>("authorization", "SubjectAccessReview", spec);
    return status?.allowed === true;
  }
  #ask<Status>(group: string, kind: string, spec: object): Promise<{ readonly status?: Status }> {
    const apiVersion = `${group}.k8s.io/v1`;
    const path = `/apis/${apiVersion}/${kind.toLowerCase()}s`;
    return this.#o.client.json({ method: "POST", path, body: { apiVersion, kind, spec } });
  }
}
interface TokenReviewStatus {
  readonly authenticated?: boolean;
  readonly user?: {
    readonly username?: string;
    readonly uid?: string;
    readonly groups?: readonly string[];
    readonly extra?: Readonly<Record<string, readonly string[]>>;
  };
}
