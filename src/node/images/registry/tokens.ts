import { utf8 } from "../../../lib/base/index.ts";
import { RegistryError } from "./errors.ts";
import { TOKEN_BYTES_MAX } from "./limits.ts";
import { followRedirects, type RegistryRequest, type RequestSender, sharesCredentials } from "./requests.ts";
import { isSuccess, parseJsonObject, type Reply, readBody, readTokenError } from "./responses.ts";

// This module fetches bearer tokens from an image registry's token service, as in Docker's token authentication
// specification.

/** The credentials that a client presents to a token service. */
export type Login =
  | { readonly kind: "anonymous" }
  | { readonly kind: "password"; readonly username: string; readonly password: string }
  | { readonly kind: "identityToken"; readonly token: string };
export interface TokenRequest {
  readonly realm: URL;
  readonly service: string;
  readonly scopes: readonly string[];
  readonly login: Login;
}
export interface Token {
  /** The value for the header `Authorization`. */
  readonly authorization: string;
  /** The expiry time on the clock of `performance.now()`. */
  readonly expiresMs: number;
}

export const basicAuthorization = (username: string, password: string): string =>
  `Basic ${Buffer.from(`${username}:${password}`).toString("base64")}`;

/**
 * Fetches a token. Like containerd, it tries an OAuth POST first, and falls back to a GET with basic auth if the
 * service does not support that.
 */
export async function fetchToken(sendRequest: RequestSender, request: TokenRequest): Promise<Token> {
  const { login } = request;
  const startMs = performance.now();
  if (login.kind === "anonymous") return readToken(await getToken(sendRequest, request, undefined), startMs);
  const [username, secret] = login.kind === "password" ? [login.username, login.password] : ["", login.token];
  if (secret !== "") {
    const reply = await postToken(sendRequest, request, oauthGrant(login));
    if (!isOAuthUnsupported(reply, login)) return readToken(reply, startMs);
    reply.response.destroy();
  }
  return readToken(await getToken(sendRequest, request, basicAuthorization(username, secret)), startMs);
}

const oauthGrant = (login: Exclude<Login, { kind: "anonymous" }>): Readonly<Record<string, string>> =>
  login.kind === "password"
    ? { grant_type: "password", username: login.username, password: login.password }
    : { grant_type: "refresh_token", refresh_token: login.token };

/** Services without OAuth reject the POST in different ways (source: containerd). A redirect that was not followed counts too. */
const isOAuthUnsupported = ({ status }: Reply, login: Login): boolean =>
  (status >= 300 && status < 400) || [400, 401, 404].includes(status) || (status === 405 && login.kind === "password");

function postToken(
  sendRequest: RequestSender,
  { realm, service, scopes }: TokenRequest,
  grant: Readonly<Record<string, string>>,
): Promise<Reply> {
  const scope = scopes.length === 0 ? {} : { scope: scopes.join(" ") };
  const form = utf8(new URLSearchParams({ ...grant, client_id: "trimast", service, ...scope }).toString());
  const headers = ["content-type", "application/x-www-form-urlencoded; charset=utf-8", "content-length", `${form.length}`];
  const request: RegistryRequest = { method: "POST", url: realm, headers, body: () => form };
  // The form holds the secret, so it must not follow a redirect to another host.
  return followRedirects(request, sendRequest, (target) => sharesCredentials(realm, target));
}

function getToken(sendRequest: RequestSender, { realm, service, scopes }: TokenRequest, authorization: string | undefined): Promise<Reply> {
  const url = new URL(realm);
  if (service !== "") url.searchParams.append("service", service);
  for (const scope of scopes) url.searchParams.append("scope", scope);
  return followRedirects({ url, headers: [] }, (hop) => sendRequest(hop, sharesCredentials(realm, hop.url) ? authorization : undefined));
}

async function readToken(reply: Reply, startMs: number): Promise<Token> {
  if (!isSuccess(reply)) throw await readTokenError(reply);
  const { access_token, token, expires_in } = parseJsonObject(await readBody(reply.response, TOKEN_BYTES_MAX));
  const value = access_token || token;
  if (typeof value !== "string" || value === "") throw new RegistryError("unauthorized", `${reply.url.host} sent no token`);
  // A token without a lifetime is used until the registry rejects it.
  const lifetimeMs = typeof expires_in === "number" && expires_in > 0 ? expires_in * 1000 : Number.POSITIVE_INFINITY;
  return { authorization: `Bearer ${value}`, expiresMs: startMs + lifetimeMs };
}
