import type { Clock, Log } from "../../lib/host/index.ts";
import {
  type AuthenticationConfig,
  AuthenticationConfigError,
  type FrontProxyTrust,
  frontProxyHeaders,
  issuedBy,
  OidcTokens,
} from "./authentication/index.ts";
import { type TokenReviewer, WebhookTokens } from "./authorization/index.ts";
import { type ApiRequest, type ApiResponse, type Authenticator, certificates, loopback } from "./chain/index.ts";
import { rejectRemovedNodes } from "./nodes/index.ts";
import type { ObjectReader } from "./resources/index.ts";
import type { Cacher } from "./storage/index.ts";
import {
  bootstrapTokens,
  forApiServerAudience,
  ServiceAccountTokens,
  type StaticToken,
  staticTokens,
  TokenKey,
  type TokenSettings,
  TokenSources,
  USUAL_TERMS,
  usesMarker,
} from "./tokens/index.ts";

/** Holds the options that kube-apiserver's flags set. Without them, the API authenticates like one that kubeadm has set up. */
export interface AuthenticationChoices {
  readonly tokenSettings?: TokenSettings | undefined;
  readonly staticTokens?: readonly StaticToken[] | undefined;
  readonly refusesBootstrapTokens?: boolean;
  readonly refusesAnonymous?: boolean;
  /** If set, these proxies are trusted to name a user instead of those of `frontProxy`. */
  readonly requestHeader?: FrontProxyTrust | undefined;
}
interface AuthenticationParts extends AuthenticationChoices {
  /** PEM of the authority of users' certificates. */
  readonly caPem: string;
  readonly clock: Clock;
  readonly log: Log;
  /** PEM; signs service accounts' tokens. */
  readonly tokenKey: string;
  /** Its clients may name another user; absent: no client may. */
  readonly frontProxy?: { readonly ca?: string } | undefined;
  /** Issuers besides the cluster itself. */
  readonly authentication?: AuthenticationConfig | undefined;
  /** A server that knows more tokens. */
  readonly tokenReviewer?: TokenReviewer | undefined;
}

/** As kubeadm configures it. */
const FRONT_PROXIES = ["front-proxy-client"];

/** All authenticators, in the order in which they are asked. */
export function authenticating(
  {
    clock,
    log,
    tokenKey,
    frontProxy,
    authentication,
    tokenReviewer,
    caPem,
    tokenSettings: terms = USUAL_TERMS,
    ...choices
  }: AuthenticationParts,
  { reader, cacher }: { readonly reader: ObjectReader; readonly cacher: Cacher },
  send: (request: ApiRequest) => Promise<ApiResponse>,
) {
  const nowMs = (): number => clock.wallMs();
  let key = new TokenKey(tokenKey, terms.publicKeys);
  const accounts = new ServiceAccountTokens({ verify: (token) => key.verify(token) }, reader, nowMs, usesMarker(send, log), terms);
  const oidc = new OidcTokens(authentication?.issuers ?? [], { clock, log });
  const webhook = tokenReviewer && new WebhookTokens(tokenReviewer, { clock, log });
  const tokens = new TokenSources(
    [
      ...(choices.staticTokens === undefined ? [] : [staticTokens(choices.staticTokens)]),
      accounts,
      ...(choices.refusesBootstrapTokens ? [] : [bootstrapTokens(reader, nowMs)]),
      forApiServerAudience((token) => oidc.check(token)),
      ...(webhook === undefined ? [] : [webhook]),
    ],
    terms.audiences,
  );
  let proxies = trustProxies({ ...choices, caPem, frontProxy }, nowMs);
  const authenticators: readonly Authenticator[] = [
    loopback,
    { authenticate: (request) => proxies.headers?.authenticate(request) ?? NONE },
    // TLS accepts both authorities. A proxy's certificate alone stands for no user.
    except(rejectRemovedNodes(certificates(nowMs), reader, cacher), (request) => proxies.isProxyOnly(request)),
    tokens,
  ];
  return {
    authenticators,
    anonymous: choices.refusesAnonymous ? [] : authentication?.anonymous,
    useAuthentication: async ({ issuers, anonymous }: AuthenticationConfig): Promise<void> => {
      // As in Kubernetes, access without credentials is configured at the start only.
      if (JSON.stringify(anonymous) !== JSON.stringify(authentication?.anonymous))
        throw new AuthenticationConfigError("anonymous: it cannot change while the API runs; restart it, or write what it began with");
      await oidc.use(issuers);
    },
    tokens: { check: (token: string, audiences: readonly string[]) => tokens.check(token, audiences), families: () => accounts.families() },
    sign: (claims: object) => key.sign(claims),
    useKeys: (next: Pick<AuthenticationParts, "caPem" | "tokenKey" | "frontProxy">): void => {
      key = new TokenKey(next.tokenKey, terms.publicKeys);
      proxies = trustProxies({ ...choices, ...next }, nowMs);
    },
    keys: {
      get keys() {
        return key.jwks().keys;
      },
    },
    terms,
  };
}

const NONE = { kind: "none" } as const;

function trustProxies(
  { requestHeader, frontProxy, caPem }: Pick<AuthenticationParts, "requestHeader" | "frontProxy" | "caPem">,
  nowMs: () => number,
) {
  const proxies = requestHeader ?? (frontProxy?.ca === undefined ? undefined : { ca: frontProxy.ca, names: FRONT_PROXIES });
  const [isOfProxies, isOfUsers] = [issuedBy(proxies?.ca ?? ""), issuedBy(requestHeader === undefined ? "" : caPem)];
  return {
    headers: proxies && frontProxyHeaders(proxies, nowMs),
    isProxyOnly: (request: ApiRequest): boolean => isOfProxies(request) && !isOfUsers(request),
  };
}

const except = (authenticator: Authenticator, leaves: (request: ApiRequest) => boolean): Authenticator => ({
  authenticate: (request) => (leaves(request) ? NONE : authenticator.authenticate(request)),
});
