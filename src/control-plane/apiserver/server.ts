import { randomUUID } from "node:crypto";
import { internalError, StatusError } from "../../kube/meta/index.ts";
import { carriesSecrets, HIDDEN, withheldMessage } from "../../kube/secrets/index.ts";
import type { Log } from "../../lib/host/index.ts";
import {
  ANONYMOUS,
  type ApiRequest,
  type ApiResponse,
  type Attributes,
  attributesOf,
  authenticate,
  Deadlines,
  decide,
  endAt,
  endWhen,
  type Headers,
  impersonate,
  NO_PAGE,
  type RequestInfo,
  requestInfo,
  Terminated,
  whenEnded,
} from "./chain/index.ts";
import { Fairness, type SchemaFlows } from "./flowcontrol/index.ts";
import type { Answered } from "./metrics/index.ts";
import { allowsPath } from "./rbac/index.ts";
import { buildErrorResponse } from "./refused.ts";
import type { User } from "./resources/index.ts";
import { RefusedWithWarnings } from "./route.ts";
import { Passage, STAGES, type StageParts } from "./stages.ts";
import type { StartGate } from "./start-gate.ts";
import { translateStoreError, withUnknownOutcome } from "./store-error.ts";
import { asExpired, warningHeaders } from "./verbs/index.ts";

export type { PathHandler } from "./stages.ts";

interface ServerOptions extends Omit<StageParts, "fairness"> {
  /** Absent: of its own, with the levels that every cluster has. */
  readonly fairness?: Fairness;
  readonly log: Log;
  /** If this is absent, the server has its data from the start. */
  readonly gate?: Pick<StartGate, "isOpen" | "wait">;
  /** Called for each request; the response goes through the returned function. */
  readonly begin?: (request: ApiRequest, info: RequestInfo) => (response: ApiResponse) => ApiResponse;
  /** Called with each answer; of a stream, when it begins. */
  readonly answered?: (answered: Answered) => void;
  /** Called for each request that the server gave up. */
  readonly terminated?: (request: ApiRequest, info: RequestInfo, code: number) => void;
}

/** By their ids: names might tell a client how little it counts. */
function noteFlows(headers: Map<string, string | readonly string[]>, { schema, level }: SchemaFlows): void {
  headers.set("x-kubernetes-pf-flowschema-uid", schema.metadata.uid ?? "");
  headers.set("x-kubernetes-pf-prioritylevel-uid", level.uid);
}

export type Recheck = { readonly kind: "unauthenticated" | "forbidden" } | { readonly kind: "allowed"; readonly user: User };

/** A WebSocket reaches these subresources with a GET, but needs the verb "create" too. */
const INTERACTIVE = new Set(["exec", "attach", "portforward"]);

/** The complete processing of a request. All transports call it. Never rejects. */
export class ApiServer {
  readonly #options: ServerOptions;
  readonly #parts: StageParts;
  readonly #deadlines: Deadlines;
  constructor(options: ServerOptions) {
    this.#options = options;
    this.#parts = { ...options, fairness: options.fairness ?? new Fairness({ clock: options.api.clock }) };
    this.#deadlines = new Deadlines(options.api.clock);
  }

  /** Whether the authorizers allow a request: for handlers of paths, whose requests may mean more than their path says. */
  async mayRequest(user: User, method: string, path: string): Promise<boolean> {
    return (await decide(this.#parts.authorizers, attributesOf(requestInfo(method, path), user))).kind === "allow";
  }
  /** Returns whether the user is authorized for a verb on a resource in all namespaces. */
  async mayEverywhere(user: User, right: Pick<Attributes, "verb" | "group" | "resource">): Promise<boolean> {
    const attributes = { ...right, user, isResource: true, path: "", version: "*", subresource: "", namespace: "", name: "" };
    return (await decide(this.#parts.authorizers, attributes)).kind === "allow";
  }
  /** Returns the `nonResourceURLs`, as written, of the user's rules that allow a request. Webhook authorizers expose no rules. */
  async urlsAllowing(user: User, method: string, path: string): Promise<readonly string[]> {
    const all = await Promise.all(this.#parts.authorizers.map((authorizer) => authorizer.rulesFor(user, "")));
    return all
      .flatMap(({ nonResourceRules }) => nonResourceRules)
      .flatMap(({ verbs, nonResourceURLs }) =>
        nonResourceURLs.filter((url) => allowsPath({ verbs, nonResourceURLs: [url] }, method.toLowerCase(), path)),
      );
  }

  /**
   * Authenticates and authorizes a request again, without serving, auditing or counting it. It rejects while the server is loading,
   * because accounts and roles would seem to be missing.
   */
  async recheck(request: ApiRequest): Promise<Recheck> {
    if (this.#options.gate?.isOpen === false) throw new Error("the API is still loading");
    const { authenticators, authorizers } = this.#parts;
    const caller = await authenticate(authenticators, request);
    if (caller.kind !== "user" || caller.user === ANONYMOUS) return { kind: "unauthenticated" };
    const info = requestInfo(request.method, request.url);
    const user = await impersonate({ request, info, user: caller.user }, authorizers).catch((error: unknown) => {
      if (!(error instanceof StatusError)) throw error;
    });
    if (user === undefined) return { kind: "forbidden" };
    for (const verb of new Set([info.verb, ...(INTERACTIVE.has(info.subresource) ? ["create"] : [])]))
      if ((await decide(authorizers, attributesOf({ ...info, verb }, user))).kind !== "allow") return { kind: "forbidden" };
    return { kind: "allowed", user };
  }

  async handle(request: ApiRequest): Promise<ApiResponse> {
    const info = requestInfo(request.method, request.url);
    const { begin, answered: tell, clock, gate } = this.#options;
    const refusal = gate === undefined || gate.isOpen ? undefined : await gate.wait(request, info);
    if (refusal !== undefined) return refusal;
    const began = clock.monotonicMs();
    const finish = begin?.(request, info);
    const headers = new Map<string, string | readonly string[]>();
    const passage = new Passage(request, info, randomUUID());
    headers.set("audit-id", passage.auditId);
    headers.set("cache-control", "no-cache, private");
    const answered = await this.#answered(passage);
    if (passage.flows !== undefined) noteFlows(headers, passage.flows);
    tell?.({
      request,
      info,
      user: passage.user,
      code: answered.code,
      why: passage.why,
      tookMs: clock.monotonicMs() - began,
      auditId: passage.auditId,
    });
    const ended = passage.trail === undefined ? answered : passage.trail.ends(answered, passage.isWhyWithheld ? passage.why : undefined);
    const response = ended instanceof Promise ? await ended : ended;
    for (const [name, value] of response.headers) headers.set(name, value);
    const warned = warningHeaders(new Set(passage.notes?.warnings));
    for (const [name, texts] of warned) headers.set(name, [...texts, ...[headers.get(name) ?? []].flat()]);
    const answer = { ...response, headers };
    return finish ? finish(answer) : answer;
  }

  async #answered(passage: Passage): Promise<ApiResponse> {
    try {
      return await this.#deadlines.within(passage.info, passage.work, () => this.#pass(passage));
    } catch (error) {
      if (error instanceof Terminated) this.#options.terminated?.(passage.request, passage.info, error.status.code ?? 0);
      if (error instanceof RefusedWithWarnings) return this.#failed(passage, error.cause, error.headers);
      return this.#failed(passage, error);
    }
  }
  async #pass(passage: Passage): Promise<ApiResponse> {
    try {
      // The request may have ended while it waited for this server to start.
      passage.work.check();
      for (const { run, isNeeded } of STAGES) {
        if (isNeeded !== undefined && !isNeeded(passage.request)) continue;
        const outcome = run(passage, this.#parts);
        const response = outcome instanceof Promise ? await outcome : (outcome as ApiResponse | undefined);
        if (response !== undefined) return this.#counted(passage, this.#endingWithCredential(passage, response));
        if (outcome instanceof Promise) passage.work.check();
      }
      return NO_PAGE;
    } finally {
      passage.leave?.();
    }
  }

  #endingWithCredential({ untilMs, onRevoked }: Passage, response: ApiResponse): ApiResponse {
    const expiring = endAt(response, untilMs, this.#options.clock);
    return onRevoked === undefined ? expiring : endWhen(expiring, onRevoked);
  }

  /** Counts open watches: the cost of a write depends on their number. */
  #counted({ info }: Passage, response: ApiResponse): ApiResponse {
    if (info.verb !== "watch" || response.kind !== "stream") return response;
    return whenEnded(response, this.#parts.fairness.watchers.opened(info));
  }

  #failed(passage: Passage, error: unknown, headers?: Headers): ApiResponse {
    const status = this.#statusOf(asExpired(error), passage);
    // Parts of the request, such as other webhooks, may still be running. They must not store anything after this response.
    passage.work.end(status);
    const known = passage.work.mayHaveStored ? withUnknownOutcome(status) : status;
    // A read has no body that the message could quote.
    passage.isWhyWithheld = carriesSecrets(passage.info) && passage.request.method !== "GET";
    passage.why = passage.isWhyWithheld ? withheldMessage(known.status.reason || "Failure") : known.message;
    return buildErrorResponse(passage.request, passage.info, known, headers);
  }
  #statusOf(error: unknown, { info }: Passage): StatusError {
    const known = error instanceof StatusError ? error : translateStoreError(error);
    if (known !== undefined) return known;
    this.#options.log.error("internal error", { why: describeForLog(error, carriesSecrets(info)) });
    return internalError("the server could not answer; its log says why", error);
  }
}

/** The message of an unexpected error can quote the data that caused it. Its name and stack frames cannot. */
function describeForLog(error: unknown, mayQuoteSecrets: boolean): string {
  if (!(error instanceof Error)) return mayQuoteSecrets ? HIDDEN : String(error);
  const text = error.stack ?? error.message;
  return mayQuoteSecrets && error.message !== "" ? text.replace(error.message, HIDDEN) : text;
}
