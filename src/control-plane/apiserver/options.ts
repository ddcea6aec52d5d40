import type { Injector } from "../../faults/injector/index.ts";
import type { Family } from "../../lib/base/index.ts";
import type { Clock, Identifiers, Log } from "../../lib/host/index.ts";
import type { Dial } from "../../lib/http/index.ts";
import type { Admission } from "./admission-parts.ts";
import type { FrontProxyTls, LocalGroup } from "./aggregation/index.ts";
import type { AuditParts } from "./audit/index.ts";
import type { AuthenticationConfig } from "./authentication/index.ts";
import type { AuthenticationChoices } from "./authenticators.ts";
import type { TokenReviewer } from "./authorization/index.ts";
import type { ConfiguredAuthorizer, FileAuthorizer } from "./authorizers.ts";
import type { BootstrapFacts, ReleaseChoice, ServedRelease } from "./bootstrap/index.ts";
import type { Rule } from "./encryption/index.ts";
import type { ApiServerIdentity } from "./identity/index.ts";
import type { AllowedPages, ListenAt, Listener, ListenerOptions } from "./listener/index.ts";
import type { MasterNames } from "./master-names.ts";
import type { RecentRequests } from "./metrics/index.ts";
import type { ApiServer, PathHandler } from "./server.ts";
import type { PortRange } from "./services/index.ts";
import type { StepAsideControl } from "./step-aside-control.ts";
import type { StoreCalls } from "./storage/index.ts";
import type { NodeTls } from "./streams/index.ts";
import type { TracingConfig } from "./tracing/index.ts";
import type { WebhookClient, Webhooks } from "./webhooks/index.ts";

export interface ApiServerOptions extends Omit<BootstrapFacts, "trust">, AuthenticationChoices, ReleaseChoice {
  /** PEM of the authority of users' certificates. */
  readonly caPem: string;
  /** The PEM of the CA for nodes' certificates. It defaults to the CA for users. */
  readonly nodeCaPem?: string;
  /** The default range is 30000 to 32767. */
  readonly nodePorts?: PortRange | undefined;
  /** These are never chosen as node ports, because a node beside the masters would not open them. */
  readonly masterPorts?: readonly number[];
  /**
   * Discovery documents publish this server URL, and the URL of the token keys if they are hosted elsewhere. The default derives from
   * `advertise`.
   */
  readonly published?: { readonly address: string; readonly jwksUri?: string | undefined };
  /** The embedded member, a remote quorum, or a real etcd. */
  readonly etcd: StoreCalls;
  readonly clock: Clock;
  readonly log: Log;
  /** For uids and generated names. Absent: those of the operating system. */
  readonly ids?: Identifiers;
  /** How nodes, pods and services are reached. Default: directly. */
  readonly dial?: Dial;
  readonly localWebhook?: ConstructorParameters<typeof WebhookClient>[0]["localWebhook"];
  /** Calls admission and conversion webhooks. By default they are called over HTTPS, through `dial`. */
  readonly webhooks?: Webhooks | undefined;
  readonly tls: ListenerOptions["tls"];
  readonly listen: readonly ListenAt[];
  /** Token issuers besides the cluster, and the paths that need no credentials. Absent: no issuers, all paths. */
  readonly authentication?: AuthenticationConfig | undefined;
  /** A server that knows more tokens. */
  readonly tokenReviewer?: TokenReviewer | undefined;
  /** Authorizers in their order. Absent: Node, then RBAC. */
  readonly authorization?: readonly ConfiguredAuthorizer[] | undefined;
  /** Absent: Kubernetes' default plugins. */
  readonly admission?: Admission | undefined;
  /** The store's election timeout, if it is known. Deadlines are derived from it. */
  readonly electionMs?: number | undefined;
  /** How long old states of objects are kept. Absent: as Kubernetes does. */
  readonly historyMs?: number | undefined;
  /** How long events are kept. Absent: an hour. */
  readonly eventTtlMs?: number | undefined;
  /** Absent: none. */
  readonly pages?: AllowedPages;
  /** Absent: nothing is recorded. */
  readonly audit?: AuditParts | undefined;
  /** How values are encrypted in the store. Absent: they are not. */
  readonly encryption?: readonly Rule[] | undefined;
  /** A collector that gets spans of requests. Absent: none. */
  readonly tracing?: TracingConfig | undefined;
  /** PEM; signs service accounts' tokens. */
  readonly tokenKey: string;
  /** Client certificate for requests to nodes (logs and streams); without it they are anonymous. Like the next one and `tls`, it may be renewed in place. */
  readonly kubeletClient?: NodeTls;
  /**
   * PEMs of the client certificate for aggregated servers, which get its authority from the API. Without it, requests to them have no
   * credentials.
   */
  readonly frontProxy?: FrontProxyTls & { readonly ca?: string };
  /** Names the Lease that says that this apiserver runs. Absent: it holds none. */
  readonly identity?: ApiServerIdentity;
  /** The server is not ready while this returns true. It is absent if the store is remote. */
  readonly isSick?: (() => boolean) | undefined;
  /** Returns whether the store member in this process was slow recently. */
  readonly isSlow?: (() => boolean) | undefined;
  /** This is absent if the store is remote. */
  readonly masterNames?: (() => MasterNames) | undefined;
  /** Injects faults that are aimed at clients. Without it, no such fault can be set. */
  readonly injector?: Injector | undefined;
}
export type ApiKeys = Pick<ApiServerOptions, "caPem" | "tokenKey" | "frontProxy">;
export interface RunningApiServer extends StepAsideControl {
  /** Signs what a service account's token says. */
  readonly signToken: (claims: object) => string;
  /** The server's `handle` holds requests until the data for authorizing and admitting them is loaded. */
  readonly server: ApiServer;
  /** Tells which release of Kubernetes is served, once that has been read from the store. */
  readonly release: Pick<ServedRelease, "current" | "subscribe">;
  /** Returns false while requests are being held. */
  isAnswering(): boolean;
  readonly listeners: readonly Listener[];
  /** Resolves when all kinds except events can be read, and the startup repairs are done. */
  readonly ready: Promise<void>;
  /** Sends a bookmark to the informers in this process, and returns its revision, or undefined if the store is silent. */
  sendBookmarks(): Promise<number | undefined>;
  /** Serves more paths that are no resources, from now on. */
  serve(paths: PathHandler): void;
  /** Serves an API group as long as no APIService claims it. Pass undefined to stop serving it. */
  serveGroup(group: LocalGroup | undefined): void;
  /**
   * Runs `task`, which must not reject, once requests are being served. Discovery and metrics requests wait for it for a limited time, so
   * that it can call `serveGroup` first.
   */
  beforeDiscovery(task: () => Promise<void>): void;
  /** Other settings than it began with, from now on. */
  readonly use: {
    /** Throws if others may come without credentials than before. */
    authentication(config: AuthenticationConfig): void;
    authorization(authorizers: readonly FileAuthorizer[]): void;
    /** Only where it began with some. Rejects if a KMS plugin is not well. */
    encryption(rules: readonly Rule[]): Promise<void>;
  };
  /** Switches to other CAs and token keys. Listeners get theirs through `setTls`. */
  useKeys(keys: ApiKeys): void;
  /** Resolves any name that kubectl accepts to a name such as "deployments.apps". Rejects if the cluster has no such resource. */
  resourceNamed(name: string, object?: string): Promise<string>;
  /** Maps each key prefix in the store to its resource name. */
  storedResources(): ReadonlyMap<string, string>;
  /** The last requests: how many, how long, which were refused. */
  recent(): RecentRequests;
  /** Shows more metrics beside its own, from now on. */
  measure(families: () => readonly Family[]): void;
  /** Requests to nodes, webhooks and other servers that are on their way. */
  requestsElsewhere(): number;
  /** One more socket: the shared front, once it is free. */
  listen(at: ListenAt): Promise<Listener>;
  /** Makes /readyz fail from now on, so that load balancers send no more connections. Requests are still served. */
  reportUnready(): void;
  /**
   * Prepares a planned stop. The server fails /readyz, accepts no connections, tells its clients to move and ends their watches.
   * This resolves when the other requests have finished, and has no time limit.
   */
  drain(): Promise<void>;
  stop(): Promise<void>;
}
