// Lists the flags of kube-apiserver and how `trimast kube-apiserver` treats each one. A flag's `fate` is "effect" if
// it is supported, "accepted" if it is ignored with a warning, and "refused" if it makes startup fail. The parser and
// the help are both driven by this table.

/** These are pflag's types. `strings` splits at commas and `stringArray` does not; both collect repeated flags. */
export type FlagType = "bool" | "string" | "int" | "float" | "duration" | "ip" | "strings" | "stringArray";

export type FlagDefinition = { readonly type: FlagType; readonly text: string } & (
  | { readonly fate: "effect"; readonly byDefault: string }
  /** `text` says what happens instead, and goes to the log. */
  | { readonly fate: "accepted" }
  /** `text` is the reason. The values in `except` are accepted, because they match what Trimast does anyway. */
  | { readonly fate: "refused"; readonly except: readonly string[] }
);

const supported = (type: FlagType, text: string, byDefault = "") => ({ fate: "effect", type, text, byDefault }) as const;
const accepted = (type: FlagType, text: string) => ({ fate: "accepted", type, text }) as const;
const refused = (type: FlagType, text: string, ...except: readonly string[]) => ({ fate: "refused", type, text, except }) as const;

const FIXED_CONCURRENCY = "priority and fairness shares 600 seats";
const STOPS_AT_ONCE = "open requests and watches end when the server stops";
const SINGLE_CACHE = "one cache holds all objects";
const NO_POLLING = "the store is not polled for metrics";
const FIXED_HEALTH_TIMEOUT = "health checks use Trimast's own timeout for the store";
const AUDIT_QUEUE = "events are appended in the background; those beyond a queue of 16 MiB are dropped and counted";
const NO_TRUNCATION = "events are not truncated";
const NO_PROFILES = "there is no /debug/pprof; use node --cpu-prof";
const ALL_METRICS = "all of Trimast's metrics are shown, with all labels";
const UNBUFFERED = "each line goes to standard error immediately";
const NO_ELECTION = "coordinated leader election is off";
const NO_PEERS = "requests are not proxied to other API servers";
const SINGLE_VERSION = "only 1.36 is served";
const NO_EMULATION = "no earlier release is emulated, so there is nothing to keep compatible";
const NODE_ADDRESS =
  "a node is reached at the address and port in its status, by InternalIP, ExternalIP, Hostname, InternalDNS and ExternalDNS in this order";
const AUDIT_VERSION = "events have the version audit.k8s.io/v1";

/** Every flag of kube-apiserver 1.36, the deprecated ones too, in the sections of its help. */
export const FLAGS = {
  // Generic
  "advertise-address": supported(
    "ip",
    "the address in the endpoints of the Service kubernetes; by default that of --bind-address or the machine",
  ),
  "cors-allowed-origins": refused("strings", "regular expressions for origins are not supported; use kubectl proxy", ""),
  "emulated-version": refused("strings", SINGLE_VERSION, "", "1.36", "kube=1.36"),
  "emulation-forward-compatible": accepted("bool", NO_EMULATION),
  "external-hostname": supported("string", "the host name in discovery documents"),
  "feature-gates": supported(
    "stringArray",
    "gates keep their defaults of 1.36: switching one on logs a warning, switching one off is refused",
  ),
  "goaway-chance": accepted("float", "connections are not closed at random"),
  "livez-grace-period": accepted("duration", "/livez fails until the server has started"),
  "max-mutating-requests-inflight": accepted("int", FIXED_CONCURRENCY),
  "max-requests-inflight": accepted("int", FIXED_CONCURRENCY),
  "min-compatibility-version": refused("strings", "it is always 1.35", "", "1.35", "kube=1.35"),
  "min-request-timeout": accepted("int", "watches without a timeout of their own get the default one"),
  "request-timeout": accepted("duration", "requests time out after one minute, or by their timeout parameter"),
  "runtime-config-emulation-forward-compatible": accepted("bool", NO_EMULATION),
  "shutdown-delay-duration": supported("duration", "after SIGTERM, keep serving for this long while /readyz fails", "0s"),
  "shutdown-send-retry-after": accepted("bool", STOPS_AT_ONCE),
  "shutdown-watch-termination-grace-period": accepted("duration", STOPS_AT_ONCE),
  "storage-initialization-timeout": accepted("duration", "the server is ready when its cache is filled, however long that takes"),
  "strict-transport-security-directives": refused("strings", "no Strict-Transport-Security header is sent", ""),

  // Etcd
  "default-watch-cache-size": accepted("int", SINGLE_CACHE),
  "delete-collection-workers": accepted("int", "collections are deleted with Trimast's own concurrency"),
  "enable-garbage-collector": refused("bool", "deletions always honour propagationPolicy", "true"),
  "encryption-provider-config": supported("string", "an EncryptionConfiguration"),
  "encryption-provider-config-automatic-reload": supported("bool", "use that file again when it changes", "false"),
  "etcd-cafile": supported("string", "the CA of the store"),
  "etcd-certfile": supported("string", "the client certificate for the store"),
  "etcd-compaction-interval": supported("duration", "how often history is compacted; 0: never", "5m"),
  "etcd-count-metric-poll-period": accepted("duration", NO_POLLING),
  "etcd-db-metric-poll-interval": accepted("duration", NO_POLLING),
  "etcd-healthcheck-timeout": accepted("duration", FIXED_HEALTH_TIMEOUT),
  "etcd-keyfile": supported("string", "the key of that certificate"),
  "etcd-prefix": supported("string", "the prefix of all keys in the store; with encryption only the default", "/registry"),
  "etcd-readycheck-timeout": accepted("duration", FIXED_HEALTH_TIMEOUT),
  "etcd-servers": supported("strings", "URLs of the store, Trimast or etcd; required"),
  "etcd-servers-overrides": refused("strings", "all resources are in one store", ""),
  "lease-reuse-duration-seconds": accepted("int", "events share leases for Trimast's own period"),
  "storage-backend": refused("string", "the store is used through etcd's v3 API", "", "etcd3"),
  "storage-media-type": accepted("string", "objects are written in Trimast's usual encoding; JSON and protobuf are both read"),
  "watch-cache": accepted("bool", SINGLE_CACHE),
  "watch-cache-sizes": accepted("strings", SINGLE_CACHE),

  // Secure serving
  "bind-address": supported("ip", "the address to listen on", "0.0.0.0"),
  "cert-dir": supported(
    "string",
    "without --tls-cert-file: has apiserver.crt and apiserver.key, or gets self-signed ones",
    "/var/run/kubernetes",
  ),
  "disable-http2-serving": refused("bool", "HTTP/2 is always offered", "false"),
  "http2-max-streams-per-connection": accepted("int", "a connection may have 1,000 streams"),
  "permit-address-sharing": accepted("bool", "SO_REUSEADDR is always set, except on Windows"),
  "permit-port-sharing": refused("bool", "SO_REUSEPORT is not supported; give each server its own port", "false"),
  "secure-port": supported("int", "the port to listen on", "6443"),
  "tls-cert-file": supported("string", "the serving certificate; read again when it changes"),
  "tls-cipher-suites": supported("strings", "the cipher suites of TLS 1.2, by their IANA names"),
  "tls-curve-preferences": refused("strings", "the key exchanges are those of Node.js", ""),
  "tls-min-version": supported("string", "VersionTLS12 or VersionTLS13", "VersionTLS12"),
  "tls-private-key-file": supported("string", "the key of the serving certificate"),
  "tls-sni-cert-key": refused("stringArray", "there is one serving certificate; put all names into --tls-cert-file"),

  // Auditing
  "audit-log-batch-buffer-size": accepted("int", AUDIT_QUEUE),
  "audit-log-batch-max-size": accepted("int", AUDIT_QUEUE),
  "audit-log-batch-max-wait": accepted("duration", AUDIT_QUEUE),
  "audit-log-batch-throttle-burst": accepted("int", AUDIT_QUEUE),
  "audit-log-batch-throttle-enable": accepted("bool", AUDIT_QUEUE),
  "audit-log-batch-throttle-qps": accepted("float", AUDIT_QUEUE),
  "audit-log-compress": accepted("bool", "rotated files are not compressed"),
  "audit-log-format": refused("string", "events are written as JSON", "json"),
  "audit-log-maxage": accepted("int", "rotated files are deleted by their number, not their age"),
  "audit-log-maxbackup": supported("int", "how many rotated files are kept (FILE.1 is the newest); 0: 10,000", "100"),
  "audit-log-maxsize": supported("int", "megabytes at which the log is rotated; 0: never", "100"),
  "audit-log-mode": refused("string", "a request never fails for the log, which is written in the background", "batch", "blocking"),
  "audit-log-path": supported("string", "the audit log; - is standard output"),
  "audit-log-truncate-enabled": accepted("bool", NO_TRUNCATION),
  "audit-log-truncate-max-batch-size": accepted("int", NO_TRUNCATION),
  "audit-log-truncate-max-event-size": accepted("int", NO_TRUNCATION),
  "audit-log-version": refused("string", AUDIT_VERSION, "audit.k8s.io/v1"),
  "audit-policy-file": supported("string", "an audit Policy"),
  "audit-webhook-batch-buffer-size": supported("int", "events that may wait for the webhook", "10000"),
  "audit-webhook-batch-initial-backoff": supported("duration", "the earlier name of --audit-webhook-initial-backoff"),
  "audit-webhook-batch-max-size": supported("int", "events in a batch", "400"),
  "audit-webhook-batch-max-wait": supported("duration", "how long a batch waits for more events", "30s"),
  "audit-webhook-batch-throttle-burst": supported("int", "batches that may be sent in a burst", "15"),
  "audit-webhook-batch-throttle-enable": supported("bool", "limit the rate of batches", "true"),
  "audit-webhook-batch-throttle-qps": supported("float", "batches per second", "10"),
  "audit-webhook-config-file": supported("string", "kubeconfig of a server that gets the events"),
  "audit-webhook-initial-backoff": supported("duration", "the pause before the first retry", "10s"),
  "audit-webhook-mode": supported("string", "batch, blocking or blocking-strict", "batch"),
  "audit-webhook-truncate-enabled": accepted("bool", NO_TRUNCATION),
  "audit-webhook-truncate-max-batch-size": accepted("int", NO_TRUNCATION),
  "audit-webhook-truncate-max-event-size": accepted("int", NO_TRUNCATION),
  "audit-webhook-version": refused("string", AUDIT_VERSION, "audit.k8s.io/v1"),

  // Features
  "contention-profiling": accepted("bool", NO_PROFILES),
  "debug-socket-path": accepted("string", NO_PROFILES),
  "enable-priority-and-fairness": accepted("bool", FIXED_CONCURRENCY),
  profiling: accepted("bool", NO_PROFILES),

  // Authentication
  "anonymous-auth": supported("bool", "serve requests without credentials; always off with AlwaysAllow", "true"),
  "api-audiences": supported("strings", "audiences of which a token needs one; by default the issuers"),
  "authentication-config": supported("string", "an AuthenticationConfiguration; read again when it changes"),
  "authentication-token-webhook-cache-ttl": supported("duration", "how long that server's responses are cached", "2m"),
  "authentication-token-webhook-config-file": supported("string", "kubeconfig of a server that reviews tokens"),
  "authentication-token-webhook-version": supported("string", "the version of its TokenReviews: v1 or v1beta1", "v1beta1"),
  "client-ca-file": supported("string", "CAs of users' certificates; read at the start only"),
  "enable-bootstrap-token-auth": supported("bool", "accept bootstrap tokens", "false"),
  "oidc-ca-file": supported("string", "CAs of the OpenID issuer"),
  "oidc-client-id": supported("string", "the audience of its tokens"),
  "oidc-groups-claim": supported("string", "the claim with a user's groups"),
  "oidc-groups-prefix": supported("string", "a prefix for these groups"),
  "oidc-issuer-url": supported("string", "the URL of an OpenID issuer"),
  "oidc-required-claim": supported("stringArray", "CLAIM=VALUE that a token must have"),
  "oidc-signing-algs": supported("strings", "signature algorithms that are accepted", "RS256"),
  "oidc-username-claim": supported("string", "the claim with a user's name", "sub"),
  "oidc-username-prefix": supported("string", "a prefix for that name; by default ISSUER# except for email; - for none"),
  "requestheader-allowed-names": supported("strings", "common names of authenticating proxies; by default any"),
  "requestheader-client-ca-file": supported("string", "CAs of their certificates"),
  "requestheader-extra-headers-prefix": supported("strings", "X-Remote-Extra-; another name is refused"),
  "requestheader-group-headers": supported("strings", "X-Remote-Group; another name is refused"),
  "requestheader-uid-headers": supported("strings", "X-Remote-Uid; another name is refused"),
  "requestheader-username-headers": supported("strings", "X-Remote-User; another name is refused"),
  "service-account-extend-token-expiration": supported("bool", "tokens that are injected into pods stay valid for a year", "true"),
  "service-account-issuer": supported("stringArray", "issuers of service account tokens; the first is used for new ones; required"),
  "service-account-jwks-uri": supported("string", "the URL of the keys in the OpenID discovery document"),
  "service-account-key-file": supported("stringArray", "RSA or ECDSA keys or certificates that verify tokens, besides the signing key"),
  "service-account-lookup": accepted("bool", "a token's service account and Secret must always exist"),
  "service-account-max-token-expiration": supported("duration", "the longest life of a requested token; 0: no limit", "0s"),
  "token-auth-file": supported("string", "a CSV file with token, user, uid and groups"),

  // Authorization
  "authorization-config": supported("string", "an AuthorizationConfiguration with Node, RBAC and Webhook; read again when it changes"),
  "authorization-mode": supported(
    "strings",
    "of AlwaysAllow, AlwaysDeny, Node, RBAC and Webhook, in order; ABAC is refused",
    "AlwaysAllow",
  ),
  "authorization-policy-file": refused("string", "there is no ABAC; use RBAC", ""),
  "authorization-webhook-cache-authorized-ttl": supported("duration", "how long a permission is cached", "5m"),
  "authorization-webhook-cache-unauthorized-ttl": supported("duration", "how long a refusal is cached", "30s"),
  "authorization-webhook-config-file": supported("string", "kubeconfig of the server of the mode Webhook"),
  "authorization-webhook-version": supported("string", "the version of its SubjectAccessReviews: v1 or v1beta1", "v1beta1"),

  // API enablement, egress selector, traces
  "runtime-config": supported(
    "strings",
    "the default APIs of 1.36 are served: asking for more logs a warning, switching one off is refused",
  ),
  "egress-selector-config-file": refused("string", "the server connects to nodes and webhooks directly", ""),
  "tracing-config-file": supported("string", "a TracingConfiguration"),

  // Admission
  "admission-control": supported("strings", "run only these admission plugins, in Kubernetes' order"),
  "admission-control-config-file": supported("string", "an AdmissionConfiguration"),
  "default-not-ready-toleration-seconds": supported("int", "how long pods tolerate a node that is not ready", "300"),
  "default-unreachable-toleration-seconds": supported("int", "how long pods tolerate an unreachable node", "300"),
  "disable-admission-plugins": supported("strings", "default admission plugins that do not run"),
  "enable-admission-plugins": supported("strings", "admission plugins that run besides the default ones"),

  // Metrics
  "allow-metric-labels": accepted("stringArray", ALL_METRICS),
  "allow-metric-labels-manifest": accepted("string", ALL_METRICS),
  "disabled-metrics": accepted("strings", ALL_METRICS),
  "show-hidden-metrics-for-version": accepted("string", ALL_METRICS),

  // Logs
  "log-flush-frequency": accepted("duration", UNBUFFERED),
  "log-json-info-buffer-size": accepted("string", UNBUFFERED),
  "log-json-split-stream": accepted("bool", UNBUFFERED),
  "log-text-info-buffer-size": accepted("string", UNBUFFERED),
  "log-text-split-stream": accepted("bool", UNBUFFERED),
  "logging-format": supported("string", "text or json, with Trimast's fields", "text"),
  v: supported("int", "4 and above add debug lines; also -v", "0"),
  vmodule: accepted("string", "--v sets the level for the whole server"),

  // Misc
  "aggregator-reject-forwarding-redirect": accepted("bool", "redirects of aggregated servers are always rejected"),
  "allow-privileged": supported("bool", "allow privileged containers", "false"),
  "apiserver-count": accepted("int", "API servers find each other by their leases"),
  "coordinated-leadership-lease-duration": accepted("duration", NO_ELECTION),
  "coordinated-leadership-renew-deadline": accepted("duration", NO_ELECTION),
  "coordinated-leadership-retry-period": accepted("duration", NO_ELECTION),
  "enable-aggregator-routing": accepted("bool", "Services of aggregated servers and webhooks are always reached at their endpoints"),
  "enable-logs-handler": refused("bool", "there is no /logs", "false"),
  "endpoint-reconciler-type": accepted("string", "the endpoints of the Service kubernetes follow the leases of API servers"),
  "event-ttl": supported("duration", "how long events are kept", "1h"),
  "kubelet-certificate-authority": refused("string", "kubelets with self-signed certificates cannot be locked out", ""),
  "kubelet-client-certificate": supported("string", "the client certificate for kubelets"),
  "kubelet-client-key": supported("string", "its key"),
  "kubelet-port": accepted("int", NODE_ADDRESS),
  "kubelet-preferred-address-types": accepted("strings", NODE_ADDRESS),
  "kubelet-read-only-port": accepted("int", "the kubelet's read-only port is not used"),
  "kubelet-timeout": accepted("duration", "a connection to a kubelet may take 30 s"),
  "kubernetes-service-node-port": refused("int", "the Service kubernetes has the type ClusterIP", "0"),
  "max-connection-bytes-per-sec": refused("int", "connections are not throttled", "0"),
  "peer-advertise-ip": accepted("string", NO_PEERS),
  "peer-advertise-port": accepted("string", NO_PEERS),
  "peer-ca-file": accepted("string", NO_PEERS),
  "proxy-client-cert-file": supported("string", "the client certificate for aggregated servers"),
  "proxy-client-key-file": supported("string", "its key"),
  "service-account-signing-endpoint": refused("string", "there are no external signers; use --service-account-signing-key-file", ""),
  "service-account-signing-key-file": supported("string", "the RSA or ECDSA key that signs service account tokens; required"),
  "service-cluster-ip-range": supported(
    "string",
    "a new cluster's range for Services: IPv4, and optionally IPv6 after a comma",
    "10.0.0.0/24",
  ),
  "service-node-port-range": supported("string", "the range of node ports", "30000-32767"),

  // Global
  help: supported("bool", "print this help; also -h"),
  version: supported("bool", "print the version of Kubernetes; --version=raw prints more"),
} as const satisfies Readonly<Record<string, FlagDefinition>>;
