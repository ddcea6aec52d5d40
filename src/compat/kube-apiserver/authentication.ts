import { createPrivateKey, createPublicKey, type KeyObject } from "node:crypto";
import {
  type ApiServerOptions,
  parseAuthentication,
  type StaticToken,
  type TokenSettings,
  tokenAlgorithmOf,
} from "../../control-plane/apiserver/index.ts";
import { readKubeconfig } from "../../kube/client/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import { certificatePems } from "../../lib/pki/codec/index.ts";
import { FLAGS, FlagError, type FlagName, type Flags, splitCsv } from "../apiserver-flags/index.ts";
import { readCertificates, readChoice, readFileFlag, readNumberInRange, withFlagErrorContext } from "./values.ts";

// Converts the authentication flags of `trimast kube-apiserver`, which are those of kube-apiserver, into the API
// server's options. Each function throws FlagError for an invalid flag or file.

type AuthenticationConfig = NonNullable<ApiServerOptions["authentication"]>;

/** Builds the authenticators from the flags. `configFromFile` is the parsed --authentication-config, if that flag is set. */
export function buildAuthentication(flags: Flags, configFromFile: AuthenticationConfig | undefined) {
  if (configFromFile?.anonymous !== undefined && flags.has("anonymous-auth"))
    throw new FlagError("--anonymous-auth cannot be set when --authentication-config has the field anonymous");
  const caPem = readFileFlag(flags, "client-ca-file", readCertificates) ?? "";
  const oidc = buildOidcConfig(flags);
  if (oidc !== undefined && configFromFile !== undefined)
    throw new FlagError("--authentication-config and the --oidc-* flags are mutually exclusive");
  const authentication = configFromFile ?? oidc;
  const tokenSettings = readTokenSettings(flags);
  const conflictingIssuer = authentication?.issuers.find(({ url }) => tokenSettings.issuers.includes(url));
  if (conflictingIssuer !== undefined)
    throw new FlagError(`--service-account-issuer=${conflictingIssuer.url}: this URL is already used by an OpenID issuer`);
  return {
    caPem,
    authentication,
    tokenSettings,
    tokenKey: readSigningKey(flags),
    staticTokens: readFileFlag(flags, "token-auth-file", readStaticTokens),
    refusesBootstrapTokens: !flags.isOn("enable-bootstrap-token-auth"),
    requestHeader: buildRequestHeaderConfig(flags, caPem),
    tokenReviewer: readFileFlag(flags, "authentication-token-webhook-config-file", (path) => ({
      ...readKubeconfig(path),
      reviewVersion: readChoice(flags, "authentication-token-webhook-version", ["v1", "v1beta1"]),
      ttlMs: flags.number("authentication-token-webhook-cache-ttl"),
    })),
  } satisfies Partial<ApiServerOptions>;
}

function readSigningKey(flags: Flags): string {
  const pem = readFileFlag(flags, "service-account-signing-key-file", (path) => {
    const text = readText(path);
    if (!text.includes("PRIVATE KEY-----") || tokenAlgorithmOf(createPrivateKey(text)) === undefined)
      throw new Error(`${path} contains no RSA or ECDSA private key`);
    return text;
  });
  if (pem === undefined) throw new FlagError("--service-account-signing-key-file is a required flag");
  return pem;
}

const PEM_BEGIN = "-----BEGIN ";

/** Extracts a public key from each PEM block that holds a public key, a private key or a certificate. Other blocks are ignored. */
function readPublicKeys(path: string): readonly KeyObject[] {
  const blocks = readText(path).split(PEM_BEGIN).slice(1);
  const keys = blocks.flatMap((block) => {
    try {
      return [createPublicKey(PEM_BEGIN + block)];
    } catch {
      return [];
    }
  });
  const usable = keys.filter((key) => tokenAlgorithmOf(key) !== undefined);
  if (usable.length === 0) throw new Error(`${path} contains no RSA or ECDSA key`);
  return usable;
}

/** The range that kube-apiserver accepts for --service-account-max-token-expiration. */
const [LIFETIME_SECONDS_MIN, LIFETIME_SECONDS_MAX] = [3_600, 2 ** 32];

/** Reads the flags that determine how service account tokens are issued and verified. */
function readTokenSettings(flags: Flags): TokenSettings {
  const [first, ...others] = flags.list("service-account-issuer");
  if (first === undefined) throw new FlagError("--service-account-issuer is a required flag");
  const issuers = [first, ...others] as const;
  const isWellFormed = (issuer: string): boolean => issuer !== "" && (!issuer.includes(":") || URL.canParse(issuer));
  const isDuplicate = (issuer: string, index: number): boolean => issuers.indexOf(issuer) !== index;
  const invalid = issuers.find((issuer, index) => !isWellFormed(issuer) || isDuplicate(issuer, index));
  if (invalid !== undefined)
    throw new FlagError(`--service-account-issuer=${invalid}: each issuer must be unique, and must be a URL or a name without a colon`);

  const audiences = flags.list("api-audiences");
  const hasMaxLifetime = flags.number("service-account-max-token-expiration") !== 0;
  const readMaxLifetimeMs = () =>
    readNumberInRange(flags, "service-account-max-token-expiration", LIFETIME_SECONDS_MIN * 1_000, LIFETIME_SECONDS_MAX * 1_000);
  return {
    issuers,
    audiences: audiences.length === 0 ? issuers : audiences,
    publicKeys: withFlagErrorContext("service-account-key-file", () => flags.list("service-account-key-file").flatMap(readPublicKeys)),
    lifetimeSecondsMax: hasMaxLifetime ? Math.floor(readMaxLifetimeMs() / 1_000) : undefined,
    // If true, the tokens that Kubernetes mounts into pods by default stay valid for a year, for clients that do not reload them.
    extendsPodTokenLifetime: flags.isOn("service-account-extend-token-expiration"),
  };
}

/** Lines without a token are skipped, as in Kubernetes. */
function readStaticTokens(path: string): readonly StaticToken[] {
  const lines = readText(path).replaceAll("\r\n", "\n").split("\n");
  return lines.flatMap((line, i) => {
    if (line === "") return [];
    const [token, name, uid, groups = ""] = splitCsv(line) ?? [];
    if (token === undefined || name === undefined || uid === undefined)
      throw new Error(`${path}, line ${i + 1}: expected token,user,uid,"group,group"`);
    return token === "" ? [] : [{ token, name, uid, groups: groups === "" ? [] : groups.split(",") }];
  });
}

const OIDC_FLAGS = (Object.keys(FLAGS) as FlagName[]).filter((name) => name.startsWith("oidc-"));
const OIDC_ALGORITHMS = ["RS", "ES", "PS"].flatMap((kind) => ["256", "384", "512"].map((bits) => kind + bits));

/** Converts the --oidc-* flags into an AuthenticationConfiguration with one issuer, which is then validated like a configuration file. */
function buildOidcConfig(flags: Flags): AuthenticationConfig | undefined {
  if (!OIDC_FLAGS.some((name) => flags.has(name) && flags.text(name) !== "")) return undefined;
  const [url, audience] = [flags.text("oidc-issuer-url"), flags.text("oidc-client-id")];
  if (url === "" || audience === "")
    throw new FlagError("--oidc-issuer-url and --oidc-client-id must be specified when any --oidc-* flag is set");
  const algorithms = flags.list("oidc-signing-algs");
  if (algorithms.length === 0 || !algorithms.every((one) => OIDC_ALGORITHMS.includes(one)))
    throw new FlagError(`--oidc-signing-algs: choose from ${OIDC_ALGORITHMS.join(", ")}`);

  const [usernameClaim, groupsClaim] = [flags.text("oidc-username-claim"), flags.text("oidc-groups-claim")];
  // As in kube-apiserver, user names other than email addresses are prefixed with the issuer by default, and "-" disables the prefix.
  const defaultPrefix = usernameClaim === "email" ? "" : `${url}#`;
  const prefix = flags.text("oidc-username-prefix") || defaultPrefix;
  const jwt = {
    issuer: { url, audiences: [audience], certificateAuthority: readFileFlag(flags, "oidc-ca-file", readCertificates) },
    claimMappings: {
      username: { claim: usernameClaim, prefix: prefix === "-" ? "" : prefix },
      groups: groupsClaim === "" ? undefined : { claim: groupsClaim, prefix: flags.text("oidc-groups-prefix") },
    },
    claimValidationRules: flags.list("oidc-required-claim").map((pair) => {
      const [name = "", ...value] = pair.split("=");
      return { claim: name.trim(), requiredValue: value.join("=").trim() };
    }),
  };
  const text = JSON.stringify({ apiVersion: "apiserver.config.k8s.io/v1", kind: "AuthenticationConfiguration", jwt: [jwt] });
  const config = withFlagErrorContext("oidc-issuer-url", () => parseAuthentication(text, "the --oidc-* flags"));
  return { ...config, issuers: config.issuers.map((issuer) => ({ ...issuer, algorithms })) };
}

/**
 * The headers in which an authenticating proxy passes the user's identity. The flags accept no other header names, because the API
 * server removes only these headers from a client's request before it forwards the request to an aggregated API server.
 */
const PROXY_HEADERS = [
  { part: "user", flag: "requestheader-username-headers", header: "X-Remote-User" },
  { part: "uid", flag: "requestheader-uid-headers", header: "X-Remote-Uid" },
  { part: "group", flag: "requestheader-group-headers", header: "X-Remote-Group" },
  { part: "extra", flag: "requestheader-extra-headers-prefix", header: "X-Remote-Extra-" },
] as const;

function buildRequestHeaderConfig(flags: Flags, clientCaPem: string): ApiServerOptions["requestHeader"] {
  for (const { flag, header } of PROXY_HEADERS)
    if (flags.list(flag).some((name) => name.toLowerCase() !== header.toLowerCase()))
      throw new FlagError(`--${flag}: only ${header} is supported`);
  const ca = readFileFlag(flags, "requestheader-client-ca-file", readCertificates);
  if (ca === undefined) return undefined;
  const names = flags.list("requestheader-allowed-names");
  if (names.length === 0 && certificatePems(ca).some((pem) => clientCaPem.includes(pem)))
    throw new FlagError(
      "--requestheader-client-ca-file and --client-ca-file overlap, so any user could impersonate another: set --requestheader-allowed-names",
    );

  // The API server must not read a header whose flag is unset, because the proxy may pass it on from a client.
  const unconfiguredParts = PROXY_HEADERS.filter(({ flag }) => flags.list(flag).length === 0).map(({ part }) => part);
  if (unconfiguredParts.includes("user"))
    throw new FlagError("--requestheader-client-ca-file needs --requestheader-username-headers=X-Remote-User");
  return { ca, names, ignored: unconfiguredParts.filter((part) => part !== "user") };
}
