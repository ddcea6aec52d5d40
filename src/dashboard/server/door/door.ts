import { type ApiRequest, type ApiResponse, requestWith, userOf } from "../../../control-plane/apiserver/index.ts";
import { parseJson, utf8Text } from "../../../lib/base/index.ts";
import type { HttpResponse, IncomingRequest } from "../../../lib/http/types.ts";
import { jsonAnswer, refusal } from "../answers.ts";
import { type Holder, type OpenSession, SESSION_MS, Seal } from "../seal/index.ts";
import { isOwnHeader, setCookie, shownBy, withoutPage } from "./credentials.ts";
import { COOKIE_BYTES_MAX, SIGN_IN_BYTES_MAX } from "./limits.ts";

/** The sessions whose users have signed out. All masters share them. */
export interface EndedSessions {
  /** Rejects if some master may not learn of it. */
  add(id: string, untilMs: number): Promise<void>;
  has(id: string): Promise<boolean>;
}

export type Access = "allowed" | "forbidden" | "unauthenticated";

export interface DoorParts {
  readonly endedSessions: EndedSessions;
  /** The key that signs service accounts' tokens: all masters have it. */
  readonly key: string;
  readonly nowMs: () => number;
  /** False if this link was used before. Rejects without a quorum. */
  readonly useOnce: (mark: string, untilMs: number) => Promise<boolean>;
  /** The API. */
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
  /** Returns whether the API would accept a request now, without sending it. Rejects if that cannot be determined. */
  readonly accessOf: (request: ApiRequest) => Promise<Access>;
}

/** Lets a request pass as the user of its session. */
export type Pass = (request: IncomingRequest) => ApiRequest;

/** Signs pages in and out, and knows their users. Rights are not decided here: the API asks its own authorizers. */
export class Door {
  readonly #parts: DoorParts;
  readonly #seal: Seal;

  constructor(parts: DoorParts) {
    this.#parts = parts;
    this.#seal = new Seal(parts.key);
  }

  /** Resolves to the reason if the request has no valid session, and rejects if that cannot be determined. */
  async pass(request: IncomingRequest, port: number): Promise<Pass | Refused> {
    const session = this.#sessionOf(request, port);
    if (session === undefined || (await this.#parts.endedSessions.has(session.id)))
      return { why: "open the dashboard with a new link: trimast dashboard" };
    const pass: Pass = (inner) => asHolder(inner, session.holder);
    if ((await this.#parts.accessOf(pass(request))) !== "unauthenticated") return pass;
    return { why: "the token has expired or was revoked. A new one for a service account: kubectl create token NAME" };
  }

  #sessionOf(request: IncomingRequest, port: number): OpenSession | undefined {
    const shown = shownBy(request, port);
    return shown && this.#seal.openSession(shown.cookie, shown.page, this.#parts.nowMs());
  }

  /** POST /session: {"link": the text behind # in a printed link} or {"token": a bearer token of the API}. */
  async signIn(request: IncomingRequest, port: number): Promise<HttpResponse> {
    const asked = await wantedBy(request);
    if (asked === undefined) return refusal(400, 'POST {"link": "..."} or {"token": "..."}');
    const holder = "link" in asked ? await this.#ofLink(asked.link) : await this.#ofToken(request, asked.token);
    if ("why" in holder) return refusal(holder.code ?? 401, holder.why);
    const { cookie, page } = this.#seal.session(holder, this.#parts.nowMs());
    if (cookie.length > COOKIE_BYTES_MAX) return refusal(400, "this token is too long for a browser's cookie: use a service account's");
    return jsonAnswer(200, { page }, [["set-cookie", setCookie(port, cookie, SESSION_MS)]]);
  }

  async signOut(request: IncomingRequest, port: number): Promise<HttpResponse> {
    const session = this.#sessionOf(request, port);
    try {
      if (session !== undefined) await this.#parts.endedSessions.add(session.id, session.untilMs);
    } catch (error) {
      return refusal(503, `not every master has learned that the session has ended: ${(error as Error).message}`);
    }
    return jsonAnswer(200, {}, [["set-cookie", setCookie(port, "", 0)]]);
  }

  async #ofLink(text: string): Promise<Holder | Refused> {
    const link = this.#seal.openLink(text, this.#parts.nowMs());
    if (link === undefined) return { why: "this link is over, or of another cluster. A new one: trimast dashboard" };
    const isFirst = await this.#parts.useOnce(link.mark, link.untilMs).catch(() => undefined);
    if (isFirst === undefined)
      return {
        why: "a link works once, and without a quorum nobody can tell: start the masters that are down (see trimast status), then again",
      };
    return isFirst ? OWNER : { why: "this link was used already. A new one: trimast dashboard" };
  }

  async #ofToken(request: IncomingRequest, token: string): Promise<Holder | Refused> {
    if (!/^[\x21-\x7e]+$/.test(token)) return { why: "this is no token. One for a service account: kubectl create token NAME" };
    const holder: Holder = { kind: "token", token };
    const url = "/apis/authentication.k8s.io/v1/selfsubjectreviews";
    const body = Buffer.from('{"kind":"SelfSubjectReview","apiVersion":"authentication.k8s.io/v1"}');
    const asked = asHolder(request, holder);
    // The page's own body has another type.
    const header = (name: string): string | undefined => (name === "content-type" ? "application/json" : asked.header(name));
    const review = requestWith(asked, { method: "POST", url, header, body: async () => body });
    const { code } = await this.#parts.ask(review);
    if (code === 429 || code >= 500) return { code: 503, why: `the API cannot check this token now (status ${code}): try again` };
    return code === 201 ? holder : { why: "the API does not accept this token. One for a service account: kubectl create token NAME" };
  }
}
/** The user of the cluster's kubeconfig. Links need the data directory, which also holds that file, so they grant nothing more. */
const OWNER: Holder = { kind: "user", name: "kubernetes-admin", groups: ["system:masters"] };

interface Refused {
  readonly why: string;
  /** The HTTP status defaults to 401. */
  readonly code?: number;
}

async function wantedBy(request: IncomingRequest): Promise<{ readonly link: string } | { readonly token: string } | undefined> {
  const body = await request.body();
  if (body.length > SIGN_IN_BYTES_MAX) return undefined;
  try {
    const { link, token } = parseJson(utf8Text(body)) as { readonly link?: unknown; readonly token?: unknown };
    if (typeof link === "string") return { link };
    // People copy a token together with the word that precedes it in a header.
    return typeof token === "string" ? { token: token.trim().replace(/^bearer\s+/i, "") } : undefined;
  } catch {
    return undefined;
  }
}

/** The API derives the field manager of a write from this, and would otherwise name the browser. */
const USER_AGENT = "trimast-dashboard";

/** The request as the API gets it: with the user, and without what only concerns the page. */
function asHolder(request: IncomingRequest, holder: Holder): ApiRequest {
  const authorization = holder.kind === "token" ? `Bearer ${holder.token}` : undefined;
  const header = (name: string): string | undefined => {
    if (name === "authorization") return authorization;
    if (name === "user-agent") return USER_AGENT;
    const value = isOwnHeader(name) ? undefined : request.header(name);
    return name === "sec-websocket-protocol" && value !== undefined ? withoutPage(value) : value;
  };
  return requestWith(request as ApiRequest, {
    header,
    headerNames: () => request.headerNames().filter((name) => !isOwnHeader(name)),
    identity: holder.kind === "user" ? userOf(holder.name, holder.groups) : undefined,
    certificate: undefined,
    get raw() {
      const { raw } = request;
      return raw && { ...raw, headers: rawHeaders(raw.headers) };
    },
  });
}

function rawHeaders(pairs: readonly string[]): readonly string[] {
  const kept: string[] = [];
  for (let i = 0; i + 1 < pairs.length; i += 2) {
    const [name, value] = [pairs[i] as string, pairs[i + 1] as string];
    if (!isOwnHeader(name)) kept.push(name, name.toLowerCase() === "sec-websocket-protocol" ? withoutPage(value) : value);
  }
  return kept;
}
