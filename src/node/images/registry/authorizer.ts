import { type BearerChallenge, parseChallenge } from "./challenge.ts";
import { RegistryError } from "./errors.ts";
import { isDowngrade, parseHttpUrl, type RegistryRequest, type RequestSender, sharesCredentials } from "./requests.ts";
import type { Reply } from "./responses.ts";
import { basicAuthorization, fetchToken, type Login, type Token, type TokenRequest } from "./tokens.ts";

/** The credentials for an image registry. Fields that do not apply are "". */
export interface RegistryCredentials {
  readonly username: string;
  readonly password: string;
  /** An identity token (an OAuth refresh token). It is sent only to the token service, in exchange for access tokens. */
  readonly token: string;
  /** An access token, which is sent to the registry as it is. */
  readonly registryToken?: string;
}
/** The repository that a client works on. */
export interface RepositoryAccess {
  /** The credentials belong to the host of this URL. */
  readonly url: URL;
  readonly name: string;
  readonly action: "pull" | "push";
  readonly credentials: RegistryCredentials | undefined;
}

/** Holds the authorization for one host, as negotiated after its challenge. */
type Session = { readonly kind: "basic"; readonly authorization: string } | BearerSession;
interface BearerSession {
  readonly kind: "bearer";
  readonly request: TokenRequest;
  token?: Token | undefined;
  /** Parallel downloads wait for the same request to the token service. */
  pending?: Promise<Token> | undefined;
}

/**
 * Authenticates requests to an OCI image registry by responding to its 401 challenges (Basic or Bearer). Each host has
 * its own session, because redirects may lead to other hosts. Credentials are sent only to the repository's own host
 * and to the token service in that host's challenge.
 */
export class Authorizer {
  readonly #sendRequest: RequestSender;
  readonly #access: RepositoryAccess;
  readonly #sessions = new Map<string, Session>();

  constructor(sendRequest: RequestSender, access: RepositoryAccess) {
    this.#sendRequest = sendRequest;
    this.#access = access;
  }

  /** Sends a request, and repeats it once if the response is a challenge that can be met. It does not follow redirects. */
  async send(request: RegistryRequest): Promise<Reply> {
    const authorization = await this.#authorize(request.url);
    const reply = await this.#sendRequest(request, authorization);
    if (reply.status !== 401 || !this.#acceptChallenge(reply, authorization)) return reply;
    reply.response.destroy();
    return this.#sendRequest(request, await this.#authorize(request.url));
  }

  async #authorize(url: URL): Promise<string | undefined> {
    const session = this.#sessions.get(url.origin);
    if (session === undefined) {
      const { registryToken = "" } = this.#credentialsFor(url) ?? {};
      return registryToken === "" ? undefined : `Bearer ${registryToken}`;
    }
    if (session.kind === "basic") return session.authorization;
    if (session.token !== undefined && performance.now() < session.token.expiresMs) return session.token.authorization;
    session.pending ??= this.#renew(session);
    return (await session.pending).authorization;
  }
  async #renew(session: BearerSession): Promise<Token> {
    try {
      session.token = await fetchToken(this.#sendRequest, session.request);
      return session.token;
    } finally {
      session.pending = undefined;
    }
  }

  /** Updates the session from a 401 response. Returns false if a retry would only resend the `rejected` authorization. */
  #acceptChallenge(reply: Reply, rejected: string | undefined): boolean {
    const { url, response } = reply;
    const challenge = parseChallenge(response.headers["www-authenticate"]);
    if (challenge === undefined) return false;
    if (challenge.kind === "basic") {
      const login = selectLogin(this.#credentialsFor(url));
      if (login.kind !== "password") return false;
      const authorization = basicAuthorization(login.username, login.password);
      this.#sessions.set(url.origin, { kind: "basic", authorization });
      return authorization !== rejected;
    }
    const request = this.#tokenRequest(reply, challenge);
    const existing = this.#sessions.get(url.origin);
    if (existing?.kind !== "bearer" || tokenCacheKey(existing.request) !== tokenCacheKey(request))
      this.#sessions.set(url.origin, { kind: "bearer", request });
    // A parallel request may have replaced the rejected token already.
    else if (existing.token?.authorization === rejected) existing.token = undefined;
    return true;
  }

  #tokenRequest({ url, response }: Reply, challenge: BearerChallenge): TokenRequest {
    const realm = parseHttpUrl(challenge.realm);
    if (realm === undefined || isDowngrade(url, realm)) {
      response.destroy();
      const problem = realm === undefined ? "returned an invalid token service URL" : "asks to send credentials without encryption";
      throw new RegistryError("unauthorized", `${url.host} ${problem}`);
    }
    // A challenge may have no scope, or only the scope of the current request.
    const scopes = new Set([...challenge.scope.split(" "), repositoryScope(this.#access)]);
    scopes.delete("");
    return { realm, service: challenge.service, scopes: [...scopes].sort(), login: selectLogin(this.#credentialsFor(url)) };
  }

  #credentialsFor(url: URL): RegistryCredentials | undefined {
    return sharesCredentials(this.#access.url, url) ? this.#access.credentials : undefined;
  }
}

const repositoryScope = ({ name, action }: RepositoryAccess): string => `repository:${name}:${action === "push" ? "pull,push" : "pull"}`;
const tokenCacheKey = ({ realm, service, scopes }: TokenRequest): string => JSON.stringify([realm.href, service, scopes]);

/** `docker login` stores an identity token together with a user name but no password, so in that case the token is used. */
function selectLogin(credentials: RegistryCredentials | undefined): Login {
  const { username = "", password = "", token = "" } = credentials ?? {};
  if (username !== "" && (password !== "" || token === "")) return { kind: "password", username, password };
  return token === "" ? { kind: "anonymous" } : { kind: "identityToken", token };
}
