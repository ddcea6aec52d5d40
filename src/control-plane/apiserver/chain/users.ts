import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { User } from "../resources/index.ts";
import type { ApiRequest, Authenticated, Authenticator } from "./types.ts";

export const SYSTEM_MASTERS_GROUP = "system:masters";
export const AUTHENTICATED = "system:authenticated";
export const UNAUTHENTICATED = "system:unauthenticated";
export const ANONYMOUS: User = { name: "system:anonymous", uid: "", groups: [UNAUTHENTICATED], extra: new Map() };

export const userOf = (name: string, groups: readonly string[], more: Partial<User> = {}): User => ({
  name,
  uid: "",
  groups: groups.includes(AUTHENTICATED) ? groups : [...groups, AUTHENTICATED],
  extra: new Map(),
  ...more,
});

/**
 * The certificate's common name is the user, its organizations are the groups. The handshake checked the signature; the validity period is
 * checked with each request, because connections may outlast short-lived certificates.
 */
export const certificates = (nowMs: () => number): Authenticator => ({
  authenticate: (request: ApiRequest): Authenticated => {
    const { certificate } = request;
    if (!certificate) return { kind: "none" };
    const { isTrusted, fromMs, untilMs } = certificate;
    const now = nowMs();
    if (!isTrusted) return { kind: "refused", why: "x509: certificate signed by unknown authority, expired or not for clients" };
    // Do not invert the condition: an invalid date is NaN, and must be refused.
    if (!(fromMs <= now && now <= untilMs)) return { kind: "refused", why: "x509: certificate has expired or is not yet valid" };
    if (certificate.commonName === "") return { kind: "none" };
    const extra = new Map([["authentication.kubernetes.io/credential-id", [`X509SHA256=${certificate.fingerprint}`]]]);
    return { kind: "user", user: userOf(certificate.commonName, certificate.organizations, { extra }), untilMs };
  },
});

/** Accepts the user that an in-process client names. */
export const loopback: Authenticator = {
  authenticate: (request) => (request.identity ? { kind: "user", user: request.identity } : { kind: "none" }),
};

/**
 * The first authenticator that accepts a credential decides. If none accepts and one refuses, the request is refused: an invalid credential
 * never counts as none.
 */
export function authenticate(
  authenticators: readonly Authenticator[],
  request: ApiRequest,
  from = 0,
  refused?: Authenticated,
): Soon<Authenticated> {
  const authenticator = authenticators[from];
  if (authenticator === undefined) return refused ?? { kind: "user", user: ANONYMOUS };
  const next = (found: Authenticated) =>
    found.kind === "user" ? found : authenticate(authenticators, request, from + 1, found.kind === "refused" ? found : refused);
  return whenAvailable(authenticator.authenticate(request), next);
}
