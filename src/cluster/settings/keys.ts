import { LATEST_RELEASE, SERVED_RELEASES } from "../../kube/meta/release/index.ts";
import { CONTAINER_NODES_MAX, HOLLOW_NODES_MAX, SHUTDOWN_DELAY_MS_MAX } from "../limits/index.ts";
import { AUDIT_WEBHOOK, type AuditWebhookSettings, auditWebhookOf } from "./audit-webhook.ts";
import { BACKUP_KEYS, type BackupSettings, parseBackupSettings } from "./backups.ts";
import * as flag from "./flag-forms.ts";
import { type EtcdFlag, type FlagForm, key, needed, type Settings, section, sections } from "./key.ts";
import { NODE_GROUPS } from "./node-groups.ts";
import { etcd, onceExperimental, STORE } from "./store-keys.ts";
import * as value from "./values.ts";

/**
 * Every key of a cluster's file, once. From these rows come the settings' types, the reader of the file, the flags of `trimast etcd`,
 * cluster-configs/cluster.schema.json and docs/setup/configuration.md (the last two by `npm run docs`).
 *
 * A row is named as the program names the setting; `key` is its name in the file where the two differ.
 */
export const API_VERSION = "trimast.dev/v1alpha1";
export const KIND = "Cluster";
export const MASTERS_MAX = 5;

// ---------------------------------------------------------------- spec.tls

const BESIDE = "relative to this file, {name} stands for the master's name";

/** Certificates of one port. etcd's flags for the two differ by more than their prefix. */
const sideKeys = (side: "client" | "peer") => {
  const prefix = side === "peer" ? "peer-" : "";
  const own = <T>(name: string, form: FlagForm<T>, inSection = name): EtcdFlag<T> => etcd(`${prefix}${name}`, form, { inSection });
  return {
    certFile: key({ type: value.file, about: `certificate chain, PEM; ${BESIDE}`, etcd: own("cert-file", flag.file) }),
    keyFile: key({ type: value.file, about: `its key, PEM; ${BESIDE}`, etcd: own("key-file", flag.file) }),
    clientCertFile: key({
      type: value.file,
      about: `presented when this side connects to others; certFile if absent; ${BESIDE}`,
      etcd: own("client-cert-file", flag.file),
    }),
    clientKeyFile: key({ type: value.file, about: `its key; ${BESIDE}`, etcd: own("client-key-file", flag.file) }),
    trustedCaFile: key({
      type: value.file,
      about: `incoming connections must present a certificate signed by one of these CAs; ${BESIDE}`,
      etcd: own("trusted-ca-file", flag.file),
    }),
    clientCertAuth: key({
      type: value.boolean,
      default: false,
      about: "the certificate's common name is the user, if auth is on",
      etcd: own("client-cert-auth", flag.boolean),
    }),
    crlFile: key({
      type: value.file,
      about: `revoked certificates, DER or PEM; ${BESIDE}`,
      etcd: etcd(`${side}-crl-file`, flag.file),
    }),
    allowedHostnames: key({
      type: value.texts,
      about: "only certificates that name one of these",
      etcd: etcd(`${side}-cert-allowed-hostname`, flag.texts, { inSection: "allowed-hostname" }),
    }),
    auto: key({
      type: value.boolean,
      default: false,
      about: "each master creates a self-signed certificate: encryption without authentication",
      etcd: own("auto-tls", flag.boolean),
    }),
    validityDays: key({
      type: value.integer({ minimum: 1 }),
      default: 365,
      about: "validity in days of a certificate created by auto",
      etcd: etcd("self-signed-cert-validity", flag.years),
    }),
  };
};
export const TLS_CLIENT = sideKeys("client");
export const TLS_PEER = {
  ...sideKeys("peer"),
  allowedNames: key({
    type: value.commonNames,
    about: "only certificates with one of these common names",
    etcd: etcd("peer-cert-allowed-cn", flag.texts, { inSection: "allowed-cn" }),
  }),
  skipClientSanCheck: key({
    key: "skipClientSanVerification",
    type: value.boolean,
    default: false,
    about: "peers may connect from addresses that their certificates do not name",
    etcd: { ...onceExperimental("peer-skip-client-san-verification", flag.boolean), inSection: "skip-client-san-verification" },
  }),
};

export const TLS = {
  cluster: key({
    type: value.boolean,
    default: false,
    about:
      "use certificates of the cluster's own CA, in pki in the data directory, for clients and peers; trimast certs creates them for several machines",
  }),
  client: key({ type: section(TLS_CLIENT), about: "the clients' port" }),
  peer: key({ type: section(TLS_PEER), about: "between masters" }),
  minVersion: key({
    type: value.tlsVersion,
    default: "1.2",
    about: "lowest TLS version",
    etcd: etcd("tls-min-version", flag.tlsVersion),
  }),
  maxVersion: key({
    type: value.tlsVersion,
    about: "highest TLS version",
    defaultNote: "`1.3`",
    etcd: etcd("tls-max-version", flag.tlsVersion),
  }),
  cipherSuites: key({
    type: value.cipherSuites,
    about: "TLS 1.2 cipher suites, by IANA name",
    etcd: etcd("cipher-suites", flag.cipherSuites),
  }),
};

// ---------------------------------------------------------------- spec

export const MASTER_KEY_DEFINITIONS = {
  name: needed({ type: value.masterName, about: "lower-case letters, digits and dashes", missing: value.MASTER_NAME }),
  client: needed({
    type: value.address,
    about: "where clients connect: gRPC and HTTP; https if spec.tls.client is given",
    missing: "a master needs `client` and `peer`, each host:port",
  }),
  peer: needed({
    type: value.address,
    about: "where the other masters connect; https if spec.tls.peer is given",
    missing: "a master needs `client` and `peer`, each host:port",
  }),
  advertiseClient: key({ type: value.address, about: "address advertised to clients", defaultNote: "same as `client`" }),
  advertisePeer: key({ type: value.address, about: "address advertised to the other masters", defaultNote: "same as `peer`" }),
  apiUrl: key({ key: "apiserver", type: value.httpsAddress, about: "host:port where its apiserver listens, HTTPS" }),
};

/** Clients that are accepted besides those of the masters' owner. Each master has these settings. */
export const SERVING = {
  /** Host names accepted in HTTP requests, besides addresses and advertised names; "*" for all. */
  allowedHosts: key({
    type: value.hostNames,
    about: "names in the Host header that HTTP requests may have, besides addresses and the masters' own; * for all",
    etcd: etcd("host-whitelist", flag.hostNames),
  }),
  /** Accepted values of the Origin header; "*" for all. */
  allowedOrigins: key({
    type: value.origins,
    about: "origins whose pages may send requests from a browser, such as https://ui.example.com; * for all",
    etcd: etcd("cors", flag.origins),
  }),
  /** IDs of local users that may connect over loopback in plain text, besides the master's own user and root; "*" for all. */
  allowedUsers: key({
    type: value.users,
    about:
      "UIDs of local users that may use the store's plain-text loopback ports, besides the masters' owner and root; * for all. On macOS and Windows, only * has an effect",
  }),
};

/** Keys that `ClusterSpec` has as they are. */
export const CLUSTER_WIDE_SETTINGS = {
  /** The address that all apiservers share. */
  front: key({ type: value.httpsAddress, about: "load-balanced host:port of all API servers, HTTPS" }),
  holdFront: key({
    type: value.boolean,
    about:
      "one healthy master at a time adds the IP of front to its link and announces it; needs Linux, perl, CAP_NET_ADMIN, CAP_NET_RAW and one subnet for all masters",
    assumed: false,
  }),
  shutdownDelayMs: key({
    key: "shutdownDelay",
    type: value.durationUpTo(SHUTDOWN_DELAY_MS_MAX),
    about: "how long a master keeps serving at a planned stop while /readyz fails, so that a load balancer notices; up to 20s",
    defaultNote: "`7s` if `front` is a load balancer's address, otherwise `0s`",
  }),
  tlsSan: key({
    type: value.hosts,
    about: "more host names and IP addresses for the API's certificate; a master also listens on those addresses that its machine has",
  }),
  /** As a URL; "off": none. */
  dashboard: key({
    type: value.loopbackAddress,
    about: "loopback host:port of the dashboard, HTTP; off disables it",
    defaultNote: "`127.0.0.1:6480`, or a free port",
  }),
  backups: key<BackupSettings>({
    type: section(BACKUP_KEYS, parseBackupSettings),
    about: "backups that each master saves of its own member; `{}` gives masters of trimast up the defaults",
    defaultNote: "on for masters that run as a service, off for `trimast up`",
  }),
  /** Between two compactions by the API; what is older than two of them is forgotten. */
  historyMs: key({
    key: "history",
    type: value.duration,
    about: "how long old revisions of objects are kept, for resumed watches and the dashboard's time machine",
    assumed: "5m",
  }),
  eventTtlMs: key({
    key: "eventTtl",
    type: value.duration,
    about: "how long events are kept (kube-apiserver's --event-ttl); 0s keeps them forever",
    assumed: "1h",
  }),
  /** The API, once it has a second range of services, keeps it. */
  dualStack: key({
    type: value.boolean,
    about: "give Services and pods IPv6 addresses too; cannot be undone",
    assumed: false,
  }),
  /** The store keeps the served release, so this value applies only to the start that it is given to. */
  kubernetes: key({
    type: value.oneOf(...SERVED_RELEASES.map(({ name }) => name)),
    about: "the minor release of Kubernetes that the API serves; it is stored with the cluster, and cannot be lowered",
    defaultNote: `\`${LATEST_RELEASE.name}\` for a new cluster, otherwise the one that it serves`,
  }),
  /** As its file names them, until a start makes `loops` and addresses of them. */
  roles: key({
    type: value.roles,
    about: "components of each master: store, apiserver, scheduler, controllers, registry",
    defaultNote: "all; for `trimast master` without `apiserver` addresses, `store`",
  }),
  /** Hollow nodes that `up` starts with the masters; none where it is absent. */
  nodes: key({
    type: value.integer({ minimum: 0, maximum: HOLLOW_NODES_MAX }, `a number of hollow nodes up to ${HOLLOW_NODES_MAX}`),
    about: "hollow nodes that trimast up starts",
    defaultNote: "`3`; `0` if `roles`, `nodeGroups` or `runtime` is set",
  }),
  nodeGroups: key({ type: NODE_GROUPS, about: "further hollow nodes that trimast up starts, with their size, labels, taints and zone" }),
  /** A node on this machine that runs containers; none where it is absent. */
  runtime: key({
    type: value.oneOf("containers"),
    about: "containers: trimast up starts a node on this machine that runs pods, without a container engine",
  }),
  /** 1 where it is absent. */
  containerNodes: key({
    type: value.integer({ minimum: 1, maximum: CONTAINER_NODES_MAX }, `a number of nodes from 1 to ${CONTAINER_NODES_MAX}`),
    about: "number of container nodes on this machine, if runtime is set",
    assumed: 1,
  }),
  /** Archives, absolute. */
  images: key({ type: value.files, about: "archives of images that its pods may use (docker save, skopeo); relative to this file" }),
  /** Clusters of earlier releases, whose file lacks it, go on without. */
  seccompDefault: key({
    type: value.boolean,
    about: "use the RuntimeDefault seccomp profile for containers that name none (the kubelet's --seccomp-default)",
    defaultNote: "`true` in clusters that `trimast up` creates",
  }),
  podLogsDir: key({
    type: value.folderOrOff,
    about: "directory of pod logs (the kubelet's podLogsDir); off keeps them in the data directory",
    defaultNote: "`/var/log/pods`; rootless: the data directory",
  }),
  containerLogsDir: key({
    type: value.folderOrOff,
    about: "directory of links to pod logs, for log collectors; off creates none",
    defaultNote: "`/var/log/containers`; rootless: the data directory",
  }),
  mirrorOf: key({
    type: value.texts,
    about: "registries for which the masters are a pull-through cache, such as docker.io; up to 20 GiB per master",
  }),
  /** File of an audit policy, absolute. */
  auditPolicy: key({
    type: value.file,
    about: "an audit Policy (audit.k8s.io/v1); each master writes its own audit.log; relative to this file",
  }),
  auditWebhook: key<AuditWebhookSettings>({
    type: section(AUDIT_WEBHOOK, auditWebhookOf),
    about: "a server that gets the same events from each master, in lists (audit.k8s.io/v1 EventList)",
  }),
  /** File, absolute. */
  authenticationConfig: key({
    type: value.file,
    about: "an AuthenticationConfiguration (apiserver.config.k8s.io/v1): OIDC issuers and anonymous access; relative to this file",
  }),
  /** File of an EncryptionConfiguration, absolute. */
  encryptionConfig: key({
    type: value.file,
    about:
      "an EncryptionConfiguration (apiserver.config.k8s.io/v1), relative to this file: which resources are encrypted in the store, and with which keys",
  }),
  encryptionReload: key({
    type: value.boolean,
    about:
      "reload encryptionConfig without a restart, if its KMS plugins are healthy (kube-apiserver's --encryption-provider-config-automatic-reload)",
    assumed: false,
  }),
  /** File, absolute. */
  authorizationConfig: key({
    type: value.file,
    about: "an AuthorizationConfiguration (apiserver.config.k8s.io/v1): authorization webhooks and their order; relative to this file",
  }),
  /** File, absolute. */
  admissionConfig: key({
    type: value.file,
    about:
      "an AdmissionConfiguration (apiserver.config.k8s.io/v1), relative to this file: settings of admission plugins, such as Pod Security's defaults and exemptions",
  }),
  enableAdmissionPlugins: key({
    type: value.texts,
    about: "admission plugins that run beside Kubernetes' default set, such as AlwaysPullImages (--enable-admission-plugins)",
  }),
  disableAdmissionPlugins: key({
    type: value.texts,
    about: "admission plugins of the default set that do not run (--disable-admission-plugins)",
  }),
  /** File, absolute. */
  tokenWebhook: key({
    type: value.file,
    about: "kubeconfig of a token authentication webhook (TokenReview); relative to this file",
  }),
  /** File of a TracingConfiguration, absolute. */
  tracingConfig: key({
    type: value.file,
    about:
      "a TracingConfiguration (apiserver.config.k8s.io/v1), relative to this file: a collector of OpenTelemetry that gets a span of each sampled request",
  }),
  bootstrapSigner: key({
    type: value.boolean,
    about: "run the bootstrapsigner controller, which signs the ConfigMap cluster-info for kubeadm join",
    assumed: false,
  }),
  /** File of a KubeSchedulerConfiguration, absolute. */
  schedulerConfig: key({
    type: value.file,
    about: "a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1); relative to this file",
  }),
};

const NAMED: Readonly<Record<string, { readonly key?: string }>> = {
  ...CLUSTER_WIDE_SETTINGS,
  apiUrls: MASTER_KEY_DEFINITIONS.apiUrl,
  tls: {},
};
export const nameInFile = (setting: string): string => NAMED[setting]?.key ?? setting;

export const SPEC_KEY_DEFINITIONS = {
  masters: needed({
    type: sections(MASTER_KEY_DEFINITIONS, {
      list: "a list of masters",
      item: "a master",
      schema: { minItems: 1, maxItems: MASTERS_MAX },
    }),
    about: "1, 3 or 5 masters; 2 or 4 while a cluster grows",
    defaultNote: "the usual ones, under `up` and `run`",
    missing: "`masters` is missing: it lists the masters",
  }),
  store: key({ type: section(STORE), about: "settings of the etcd-compatible store" }),
  tls: key({ type: section(TLS), about: "certificates; files that change are used by new connections" }),
  ...CLUSTER_WIDE_SETTINGS,
  ...SERVING,
  unset: key({
    type: value.someOf(
      Object.keys(NAMED)
        .filter((setting) => setting !== "dualStack")
        .map(nameInFile),
    ),
    about: "keys that return to their defaults, whatever the data directory has; needed to take away encryptionConfig or tls",
  }),
};

/** The file. */
export const FILE = {
  apiVersion: needed({ type: value.constant(API_VERSION), missing: `\`apiVersion: ${API_VERSION}\` is missing` }),
  kind: needed({ type: value.constant(KIND), missing: `\`kind: ${KIND}\` is missing` }),
  metadata: key({ type: section({ name: key({ type: value.text, about: "the cluster's name", assumed: "trimast" }) }) }),
  spec: needed({ type: section(SPEC_KEY_DEFINITIONS), missing: "`spec` is missing: it lists the masters" }),
};

/** The files that masters with these settings read. */
export function listReferencedFiles(cluster: Partial<Settings<typeof CLUSTER_WIDE_SETTINGS>>): readonly string[] {
  const settings = Object.entries(CLUSTER_WIDE_SETTINGS).flatMap(([setting, { type }]) => (type === value.file ? [setting] : []));
  const files = [...settings.map((setting) => Reflect.get(cluster, setting)), cluster.auditWebhook?.config];
  return files.filter((file) => typeof file === "string");
}
