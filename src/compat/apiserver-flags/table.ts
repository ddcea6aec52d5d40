// Lists the flags of kube-apiserver and how `trimast kube-apiserver` treats each one: it supports the flag, ignores it, or
// rejects it. The parser and the help are both driven by this table. "The store" is the etcd or Trimast cluster that holds the
// API objects.
import { SERVED_RELEASES } from "../../kube/meta/index.ts";

/** These are pflag's types. `strings` splits at commas and `stringArray` does not; both collect repeated flags. */
export type FlagType = "bool" | "string" | "int" | "float" | "duration" | "ip" | "strings" | "stringArray";

interface BaseFlag {
  readonly type: FlagType;
  /** The help shows this text next to the flag. */
  readonly text: string;
}

/** A flag that takes effect. `text` describes that effect. */
interface SupportedFlag extends BaseFlag {
  readonly support: "supported";
  /** The default value, or "" if the flag has none. */
  readonly defaultValue: string;
}

/** A flag that is accepted but has no effect. If it is set, the server logs `text`, which says what the server does instead. */
interface IgnoredFlag extends BaseFlag {
  readonly support: "ignored";
}

/** A flag that makes startup fail, with `text` as the reason. */
interface RejectedFlag extends BaseFlag {
  readonly support: "rejected";
  /** These values do not make startup fail, because they match what Trimast does anyway. "" stands for an empty value, as in `--flag=`. */
  readonly allowedValues: readonly string[];
}

export type FlagDefinition = SupportedFlag | IgnoredFlag | RejectedFlag;

const supported = (type: FlagType, description: string, defaultValue = "") =>
  ({ support: "supported", type, text: description, defaultValue }) as const;
const ignored = (type: FlagType, actualBehavior: string) => ({ support: "ignored", type, text: actualBehavior }) as const;
const rejected = (type: FlagType, reason: string, ...allowedValues: readonly string[]) =>
  ({ support: "rejected", type, text: reason, allowedValues }) as const;

const FIXED_CONCURRENCY = "API Priority and Fairness is always on, with a total concurrency limit of 600 seats";
const NO_DRAINING = "open requests and watches end when the server stops";
const SINGLE_CACHE = "one cache holds all objects";
const NO_POLLING = "the store is not polled for metrics";
const FIXED_HEALTH_TIMEOUT = "health checks use Trimast's own timeout for the store";
const AUDIT_QUEUE = "events are written in the background; if the 16 MiB queue is full, they are dropped and counted";
const NO_TRUNCATION = "events are not truncated";
const NO_PROFILES = "there is no /debug/pprof; use node --cpu-prof";
const ALL_METRICS = "all of Trimast's metrics are shown, with all labels";
const UNBUFFERED = "each line goes to standard error immediately";
const NO_ELECTION = "coordinated leader election is off";
const NO_PEERS = "requests are not proxied to other API servers";
const NO_EMULATION = "only the stable APIs of the served release are available";
const NODE_ADDRESS =
  "a node is reached at the address and port in its status, preferring InternalIP, then ExternalIP, Hostname, InternalDNS and ExternalDNS";
const AUDIT_VERSION = "events have the version audit.k8s.io/v1";

/**
 * Every flag of kube-apiserver, including the deprecated ones, grouped as in its own help.
 * An entry such as `rejected("bool", reason, "true")` rejects every value except "true".
 */
export const FLAGS = {
  // Generic
  "advertise-address": supported(
    "ip",
    "the address to publish in the endpoints of the kubernetes Service; defaults to --bind-address or the machine's address",
  ),
  "cors-allowed-origins": rejected("strings", "regular expressions for origins are not supported; use kubectl proxy", ""),
  "emulated-version": supported(
    "strings",
    `the release to serve, ${SERVED_RELEASES.map(({ name }) => name).join(" or ")}; it is stored with the cluster, and cannot be lowered`,
  ),
  "emulation-forward-compatible": ignored("bool", NO_EMULATION),
  "external-hostname": supported("string", "the host name in discovery documents"),
  "feature-gates": supported(
    "stringArray",
    `feature gates keep the defaults of the served release: enabling another gate logs a warning, and disabling a default gate is an error`,
  ),
  "goaway-chance": ignored("float", "connections are not closed at random"),
  "livez-grace-period": ignored("duration", "/livez fails until the server has started"),
  "max-mutating-requests-inflight": ignored("int", FIXED_CONCURRENCY),
  "max-requests-inflight": ignored("int", FIXED_CONCURRENCY),
  "min-compatibility-version": supported("strings", "only the release before the served one is accepted"),
  "min-request-timeout": ignored("int", "watches that specify no timeout get the default timeout"),
  "request-timeout": ignored("duration", "requests time out after one minute, unless they set the timeout parameter"),
  "runtime-config-emulation-forward-compatible": ignored("bool", NO_EMULATION),
  "shutdown-delay-duration": supported("duration", "after SIGTERM, keep serving for this long while /readyz fails", "0s"),
  "shutdown-send-retry-after": ignored("bool", NO_DRAINING),
  "shutdown-watch-termination-grace-period": ignored("duration", NO_DRAINING),
  "storage-initialization-timeout": ignored("duration", "the server is ready when its cache is filled, however long that takes"),
  "strict-transport-security-directives": rejected("strings", "no Strict-Transport-Security header is sent", ""),

  // Etcd
  "default-watch-cache-size": ignored("int", SINGLE_CACHE),
  "delete-collection-workers": ignored("int", "the number of workers that delete a collection is not configurable"),
  "enable-garbage-collector": rejected("bool", "deletions always honour propagationPolicy", "true"),
  "encryption-provider-config": supported("string", "a file with an EncryptionConfiguration"),
  "encryption-provider-config-automatic-reload": supported("bool", "reload --encryption-provider-config when the file changes", "false"),
  "etcd-cafile": supported("string", "the CA file for verifying the store's certificate"),
  "etcd-certfile": supported("string", "the client certificate for the store"),
  "etcd-compaction-interval": supported("duration", "how often history is compacted; 0 disables compaction", "5m"),
  "etcd-count-metric-poll-period": ignored("duration", NO_POLLING),
  "etcd-db-metric-poll-interval": ignored("duration", NO_POLLING),
  "etcd-healthcheck-timeout": ignored("duration", FIXED_HEALTH_TIMEOUT),
  "etcd-keyfile": supported("string", "the private key for --etcd-certfile"),
  "etcd-prefix": supported(
    "string",
    "the prefix of all keys in the store; cannot be changed if --encryption-provider-config is set",
    "/registry",
  ),
  "etcd-readycheck-timeout": ignored("duration", FIXED_HEALTH_TIMEOUT),
  "etcd-servers": supported("strings", "URLs of the store, Trimast or etcd; required"),
  "etcd-servers-overrides": rejected("strings", "all resources are in one store", ""),
  "lease-reuse-duration-seconds": ignored("int", "the period for which events share an etcd lease is not configurable"),
  "storage-backend": rejected("string", "the store is used through etcd's v3 API", "", "etcd3"),
  "storage-media-type": ignored("string", "the encoding of stored objects is not configurable; both JSON and protobuf can be read"),
  "watch-cache": ignored("bool", SINGLE_CACHE),
  "watch-cache-sizes": ignored("strings", SINGLE_CACHE),

  // Secure serving
  "bind-address": supported("ip", "the address to listen on", "0.0.0.0"),
  "cert-dir": supported(
    "string",
    "the directory with apiserver.crt and apiserver.key, used without --tls-cert-file; a self-signed pair is created if they are missing",
    "/var/run/kubernetes",
  ),
  "disable-http2-serving": rejected("bool", "HTTP/2 is always offered", "false"),
  "http2-max-streams-per-connection": ignored("int", "a connection may have 1,000 streams"),
  "permit-address-sharing": ignored("bool", "SO_REUSEADDR is always set, except on Windows"),
  "permit-port-sharing": rejected("bool", "SO_REUSEPORT is not supported; give each server its own port", "false"),
  "secure-port": supported("int", "the port to listen on", "6443"),
  "tls-cert-file": supported("string", "the serving certificate; read again when it changes"),
  "tls-cipher-suites": supported("strings", "the cipher suites of TLS 1.2, by their IANA names"),
  "tls-curve-preferences": rejected("strings", "the default curves of Node.js are always used", ""),
  "tls-min-version": supported("string", "VersionTLS12 or VersionTLS13", "VersionTLS12"),
  "tls-private-key-file": supported("string", "the key of the serving certificate"),
  "tls-sni-cert-key": rejected("stringArray", "there is one serving certificate; put all names into --tls-cert-file"),

  // Auditing
  "audit-log-batch-buffer-size": ignored("int", AUDIT_QUEUE),
  "audit-log-batch-max-size": ignored("int", AUDIT_QUEUE),
  "audit-log-batch-max-wait": ignored("duration", AUDIT_QUEUE),
  "audit-log-batch-throttle-burst": ignored("int", AUDIT_QUEUE),
  "audit-log-batch-throttle-enable": ignored("bool", AUDIT_QUEUE),
  "audit-log-batch-throttle-qps": ignored("float", AUDIT_QUEUE),
  "audit-log-compress": ignored("bool", "rotated files are not compressed"),
  "audit-log-format": rejected("string", "events are written as JSON", "json"),
  "audit-log-maxage": ignored("int", "rotated files are not deleted by age; use --audit-log-maxbackup to limit their number"),
  "audit-log-maxbackup": supported("int", "how many rotated files are kept (FILE.1 is the newest); 0 keeps 10,000", "100"),
  "audit-log-maxsize": supported("int", "the size in megabytes at which the log is rotated; 0 disables rotation", "100"),
  "audit-log-mode": rejected(
    "string",
    "the log is written in the background, so a logging failure cannot fail a request",
    "batch",
    "blocking",
  ),
  "audit-log-path": supported("string", "the path of the audit log; - means standard output"),
  "audit-log-truncate-enabled": ignored("bool", NO_TRUNCATION),
  "audit-log-truncate-max-batch-size": ignored("int", NO_TRUNCATION),
  "audit-log-truncate-max-event-size": ignored("int", NO_TRUNCATION),
  "audit-log-version": rejected("string", AUDIT_VERSION, "audit.k8s.io/v1"),
  "audit-policy-file": supported("string", "a file with an audit Policy"),
  "audit-webhook-batch-buffer-size": supported("int", "the maximum number of events queued for the webhook", "10000"),
  "audit-webhook-batch-initial-backoff": supported("duration", "the earlier name of --audit-webhook-initial-backoff"),
  "audit-webhook-batch-max-size": supported("int", "the maximum number of events in a batch", "400"),
  "audit-webhook-batch-max-wait": supported("duration", "how long a batch waits for more events", "30s"),
  "audit-webhook-batch-throttle-burst": supported("int", "the maximum number of batches sent in a burst", "15"),
  "audit-webhook-batch-throttle-enable": supported("bool", "limit the rate of batches", "true"),
  "audit-webhook-batch-throttle-qps": supported("float", "the maximum average number of batches per second", "10"),
  "audit-webhook-config-file": supported("string", "the kubeconfig file for the audit webhook"),
  "audit-webhook-initial-backoff": supported("duration", "the pause before the first retry", "10s"),
  "audit-webhook-mode": supported("string", "batch, blocking or blocking-strict", "batch"),
  "audit-webhook-truncate-enabled": ignored("bool", NO_TRUNCATION),
  "audit-webhook-truncate-max-batch-size": ignored("int", NO_TRUNCATION),
  "audit-webhook-truncate-max-event-size": ignored("int", NO_TRUNCATION),
  "audit-webhook-version": rejected("string", AUDIT_VERSION, "audit.k8s.io/v1"),

  // Features
  "contention-profiling": ignored("bool", NO_PROFILES),
  "debug-socket-path": ignored("string", NO_PROFILES),
  "enable-priority-and-fairness": ignored("bool", FIXED_CONCURRENCY),
  profiling: ignored("bool", NO_PROFILES),

  // Authentication
  "anonymous-auth": supported("bool", "serve requests without credentials; always off with --authorization-mode=AlwaysAllow", "true"),
  "api-audiences": supported("strings", "a token must have one of these audiences; defaults to --service-account-issuer"),
  "authentication-config": supported("string", "a file with an AuthenticationConfiguration; read again when it changes"),
  "authentication-token-webhook-cache-ttl": supported("duration", "how long the token webhook's responses are cached", "2m"),
  "authentication-token-webhook-config-file": supported("string", "the kubeconfig file for the token webhook"),
  "authentication-token-webhook-version": supported("string", "the TokenReview version for the token webhook: v1 or v1beta1", "v1beta1"),
  "client-ca-file": supported("string", "the CAs for verifying client certificates; read only at startup"),
  "enable-bootstrap-token-auth": supported("bool", "accept bootstrap tokens", "false"),
  "oidc-ca-file": supported("string", "the CAs for verifying the OpenID issuer's certificate"),
  "oidc-client-id": supported("string", "the audience that OpenID tokens must have"),
  "oidc-groups-claim": supported("string", "the claim with a user's groups"),
  "oidc-groups-prefix": supported("string", "a prefix for the group names from --oidc-groups-claim"),
  "oidc-issuer-url": supported("string", "the URL of an OpenID issuer"),
  "oidc-required-claim": supported("stringArray", "CLAIM=VALUE that a token must have"),
  "oidc-signing-algs": supported("strings", "signature algorithms that are accepted", "RS256"),
  "oidc-username-claim": supported("string", "the claim with a user's name", "sub"),
  "oidc-username-prefix": supported(
    "string",
    "a prefix for user names; defaults to the issuer URL followed by #, unless the claim is email; - means no prefix",
  ),
  "requestheader-allowed-names": supported(
    "strings",
    "the common names allowed in the certificates of authenticating proxies; by default any",
  ),
  "requestheader-client-ca-file": supported("string", "the CAs for verifying the certificates of authenticating proxies"),
  "requestheader-extra-headers-prefix": supported("strings", "only X-Remote-Extra- is allowed"),
  "requestheader-group-headers": supported("strings", "only X-Remote-Group is allowed"),
  "requestheader-uid-headers": supported("strings", "only X-Remote-Uid is allowed"),
  "requestheader-username-headers": supported("strings", "only X-Remote-User is allowed"),
  "service-account-extend-token-expiration": supported("bool", "tokens that are injected into pods stay valid for a year", "true"),
  "service-account-issuer": supported("stringArray", "issuers of service account tokens; the first is used for new tokens; required"),
  "service-account-jwks-uri": supported("string", "the URL of the keys in the OpenID discovery document"),
  "service-account-key-file": supported(
    "stringArray",
    "RSA or ECDSA keys or certificates that verify tokens, in addition to the signing key",
  ),
  "service-account-lookup": ignored("bool", "a token's service account and Secret must always exist"),
  "service-account-max-token-expiration": supported("duration", "the maximum lifetime of a requested token; 0 means no limit", "0s"),
  "token-auth-file": supported("string", "a CSV file with token, user, uid and groups"),

  // Authorization
  "authorization-config": supported(
    "string",
    "a file with an AuthorizationConfiguration, which may use Node, RBAC and Webhook; read again when it changes",
  ),
  "authorization-mode": supported(
    "strings",
    "an ordered list of the authorizers AlwaysAllow, AlwaysDeny, Node, RBAC and Webhook; ABAC is not supported",
    "AlwaysAllow",
  ),
  "authorization-policy-file": rejected("string", "there is no ABAC; use RBAC", ""),
  "authorization-webhook-cache-authorized-ttl": supported("duration", "how long the webhook's 'authorized' responses are cached", "5m"),
  "authorization-webhook-cache-unauthorized-ttl": supported(
    "duration",
    "how long the webhook's 'unauthorized' responses are cached",
    "30s",
  ),
  "authorization-webhook-config-file": supported("string", "the kubeconfig file for the authorization webhook"),
  "authorization-webhook-version": supported("string", "the SubjectAccessReview version for the webhook: v1 or v1beta1", "v1beta1"),

  // API enablement, egress selector, traces
  "runtime-config": supported(
    "strings",
    `the default APIs are served: enabling another API logs a warning, and disabling a default API is an error`,
  ),
  "egress-selector-config-file": rejected("string", "the server connects to nodes and webhooks directly", ""),
  "tracing-config-file": supported("string", "a file with a TracingConfiguration"),

  // Admission
  "admission-control": supported("strings", "run only these admission plugins, in Kubernetes' order"),
  "admission-control-config-file": supported("string", "a file with an AdmissionConfiguration"),
  "default-not-ready-toleration-seconds": supported("int", "how long pods tolerate a node that is not ready", "300"),
  "default-unreachable-toleration-seconds": supported("int", "how long pods tolerate an unreachable node", "300"),
  "disable-admission-plugins": supported("strings", "default admission plugins that do not run"),
  "enable-admission-plugins": supported("strings", "admission plugins that run in addition to the default ones"),

  // Metrics
  "allow-metric-labels": ignored("stringArray", ALL_METRICS),
  "allow-metric-labels-manifest": ignored("string", ALL_METRICS),
  "disabled-metrics": ignored("strings", ALL_METRICS),
  "show-hidden-metrics-for-version": ignored("string", ALL_METRICS),

  // Logs
  "log-flush-frequency": ignored("duration", UNBUFFERED),
  "log-json-info-buffer-size": ignored("string", UNBUFFERED),
  "log-json-split-stream": ignored("bool", UNBUFFERED),
  "log-text-info-buffer-size": ignored("string", UNBUFFERED),
  "log-text-split-stream": ignored("bool", UNBUFFERED),
  "logging-format": supported("string", "text or json, with Trimast's fields", "text"),
  v: supported("int", "4 and above add debug lines; also -v", "0"),
  vmodule: ignored("string", "--v sets the level for the whole server"),

  // Misc
  "aggregator-reject-forwarding-redirect": ignored("bool", "redirects of aggregated servers are always rejected"),
  "allow-privileged": supported("bool", "allow privileged containers", "false"),
  "apiserver-count": ignored("int", "API servers find each other by their leases"),
  "coordinated-leadership-lease-duration": ignored("duration", NO_ELECTION),
  "coordinated-leadership-renew-deadline": ignored("duration", NO_ELECTION),
  "coordinated-leadership-retry-period": ignored("duration", NO_ELECTION),
  "enable-aggregator-routing": ignored("bool", "Services of aggregated servers and webhooks are always reached at their endpoints"),
  "enable-logs-handler": rejected("bool", "there is no /logs", "false"),
  "endpoint-reconciler-type": ignored("string", "the endpoints of the kubernetes Service are always derived from the API servers' leases"),
  "event-ttl": supported("duration", "how long events are kept", "1h"),
  "kubelet-certificate-authority": rejected(
    "string",
    "the server cannot be made to reject kubelets that have self-signed certificates",
    "",
  ),
  "kubelet-client-certificate": supported("string", "the client certificate for kubelets"),
  "kubelet-client-key": supported("string", "the private key for --kubelet-client-certificate"),
  "kubelet-port": ignored("int", NODE_ADDRESS),
  "kubelet-preferred-address-types": ignored("strings", NODE_ADDRESS),
  "kubelet-read-only-port": ignored("int", "the kubelet's read-only port is not used"),
  "kubelet-timeout": ignored("duration", "connecting to a kubelet times out after 30 s"),
  "kubernetes-service-node-port": rejected("int", "the kubernetes Service always has the type ClusterIP", "0"),
  "max-connection-bytes-per-sec": rejected("int", "connections are not throttled", "0"),
  "peer-advertise-ip": ignored("string", NO_PEERS),
  "peer-advertise-port": ignored("string", NO_PEERS),
  "peer-ca-file": ignored("string", NO_PEERS),
  "proxy-client-cert-file": supported("string", "the client certificate for aggregated servers"),
  "proxy-client-key-file": supported("string", "the private key for --proxy-client-cert-file"),
  "service-account-signing-endpoint": rejected("string", "there are no external signers; use --service-account-signing-key-file", ""),
  "service-account-signing-key-file": supported("string", "the RSA or ECDSA key that signs service account tokens; required"),
  "service-cluster-ip-range": supported(
    "string",
    "the Service IP range of a new cluster: an IPv4 CIDR, optionally followed by a comma and an IPv6 CIDR",
    "10.0.0.0/24",
  ),
  "service-node-port-range": supported("string", "the range of node ports", "30000-32767"),

  // Global
  help: supported("bool", "print this help; also -h"),
  version: supported("bool", "print the version of Kubernetes; --version=raw prints more"),
} as const satisfies Readonly<Record<string, FlagDefinition>>;
