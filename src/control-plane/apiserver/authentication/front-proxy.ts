import { authorityIds } from "../../../lib/pki/index.ts";
import { type ApiRequest, type Authenticated, type Authenticator, headerLines, keyInHeader, userOf } from "../chain/index.ts";

/** Whose clients may name another user in headers. Source: kubeadm's --requestheader-* flags. */
export interface FrontProxyTrust {
  /** PEM of its authority, which signs nothing else. */
  readonly ca: string;
  /** Lists the allowed common names of client certificates. An empty list allows any. */
  readonly names: readonly string[];
  /** Headers that are not read, because the proxy does not set them and so may pass on a client's. */
  readonly ignored?: readonly ("uid" | "group" | "extra")[];
}
const [USER, UID, GROUP, EXTRA] = ["x-remote-user", "x-remote-uid", "x-remote-group", "x-remote-extra-"] as const;

/** A proxy in front of the API that has authenticated a user, and names it. */
export function frontProxyHeaders({ ca, names, ignored = [] }: FrontProxyTrust, nowMs: () => number): Authenticator {
  const isOfProxy = issuedBy(ca);
  return {
    authenticate: (request): Authenticated => {
      const { certificate } = request;
      if (certificate === undefined || !isOfProxy(request)) return { kind: "none" };
      const now = nowMs();
      if (!(certificate.fromMs <= now && now <= certificate.untilMs))
        return { kind: "refused", why: "x509: the front proxy's certificate has expired or is not yet valid" };
      if (names.length > 0 && !names.includes(certificate.commonName))
        return { kind: "refused", why: `x509: subject with cn=${certificate.commonName} is not in the allowed list` };
      const [user] = headerLines(request, USER);
      if (!user) return { kind: "refused", why: "a front proxy must name its user" };
      const groups = ignored.includes("group") ? [] : headerLines(request, GROUP);
      const uid = ignored.includes("uid") ? "" : (headerLines(request, UID)[0] ?? "");
      const extra = ignored.includes("extra") ? new Map() : extraOf(request);
      return { kind: "user", user: userOf(user, groups, { uid, extra }), untilMs: certificate.untilMs };
    },
  };
}
/** Returns a function that checks whether a request's verified certificate chain contains a CA of this bundle. */
export function issuedBy(ca: string): (request: ApiRequest) => boolean {
  const ids = authorityIds(ca);
  return ({ certificate }) => certificate?.authorities?.some((id) => ids.has(id)) === true;
}

function extraOf(request: ApiRequest): ReadonlyMap<string, readonly string[]> {
  const names = request.headerNames().filter((name) => name.startsWith(EXTRA));
  return new Map(names.map((name) => [keyInHeader(name, EXTRA), headerLines(request, name)]));
}
