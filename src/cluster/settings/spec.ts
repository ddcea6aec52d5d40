import { isSecure, isUnix, type TlsSettings } from "../../lib/host/index.ts";
import type { ClusterKind } from "./advice.ts";
import { COMPONENTS, type Loop, type Role } from "./components.ts";
import type { Settings } from "./key.ts";
import type { CLUSTER_WIDE_SETTINGS, SERVING } from "./keys.ts";
import type { StoreSettings } from "./store-keys.ts";

/** One master, ready to run: what the configuration file, flags and environment came to. Plain JSON: it is handed to the process. */
export interface MasterSpec {
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly advertiseClientUrls: readonly string[];
  /** HTTP alone; the client addresses then serve gRPC alone. */
  readonly httpUrls?: readonly string[];
  /** /metrics and the health pages alone. */
  readonly metricsUrls?: readonly string[];
  readonly peerUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  /** Where its apiserver listens; none without that role. */
  readonly apiUrl?: string;
  /** Certificates for addresses that are https or unixs. */
  readonly tls?: TlsSettings;
  /** `tls` as the file has it, with "{name}" in its paths, for the masters that `resize` adds. Releases before 0.10.0 did not store it. */
  readonly tlsTemplate?: TlsSettings;
  readonly serving?: ServingSettings;
}

/** Our own HTTP/2, or @grpc/grpc-js. */
export const GRPC_ADAPTERS = ["wire", "grpc-js"] as const;
export type GrpcAdapter = (typeof GRPC_ADAPTERS)[number];

/** How clients' connections are kept. Absent: etcd's defaults. */
export interface ServingSettings extends Partial<Settings<typeof SERVING>> {
  /** What answers gRPC on the client port. Absent: `wire`. */
  readonly grpcServer?: GrpcAdapter;
  /** etcd's API as JSON over HTTP. Absent: it is there. */
  readonly jsonGateway?: boolean;
  /** Requests that take longer are in the log. Absent: none. */
  readonly slowRequestMs?: number;
  /** Calls at once on a connection. */
  readonly streamsMax?: number;
  /** PINGs of a client that come faster are too many; 0: never. */
  readonly keepAliveMinTimeMs?: number;
  /** Idle time before a PING to the client, and how long we wait for its answer; 0: no PINGs. */
  readonly keepAliveIntervalMs?: number;
  readonly keepAliveTimeoutMs?: number;
}

/** Whether other users of the machine reach the store in plain text. */
export const isOpenToAll = (masters: readonly MasterSpec[]): boolean =>
  masters.some(
    ({ clientUrls, serving }) => clientUrls.some((url) => !isSecure(url) && !isUnix(url)) && serving?.allowedUsers?.includes("*") === true,
  );

export interface ClusterSpec extends Partial<Settings<typeof CLUSTER_WIDE_SETTINGS>> {
  readonly name: string;
  /** None where it is absent. */
  readonly loops?: readonly Loop[];
  /** Only a parsed file has this. No start stores it. */
  readonly unset?: readonly string[];
  /** The wildcard address of `up --listen`, which all API listeners bind instead of the hosts in their URLs. */
  readonly apiBindHost?: string;
  /** The address of `up --open-store`, which the store's client ports bind too. */
  readonly storeBindHost?: string;
  readonly masters: readonly MasterSpec[];
  readonly store: StoreSettings;
}

/** What a master's process is started with, as JSON in a file. */
export interface MasterArguments {
  readonly cluster: ClusterSpec;
  readonly name: string;
  /** This master's own directory. */
  readonly dataDir: string;
  /** "existing": joins a cluster that knows it already. */
  readonly initialState: "new" | "existing";
  readonly forceNewCluster?: boolean;
  /** Facts for the advice in errors that the directory does not record. */
  readonly advice?: { readonly kind?: ClusterKind; readonly config?: string | undefined };
  /** Existing data determines the master's identity; `cluster` is then ignored for it. */
  readonly dataDecides?: boolean;
  /** The cluster's own directory: certificates of the API are there. */
  readonly clusterDir?: string;
  /** The absolute path of the cluster's directory. It is used to detect a copied directory when cluster.json is lost. */
  readonly startedIn?: string;
  /** The open front socket, inherited. */
  readonly frontFd?: number;
  /** Others answer there already: this one joins them when it can, and not before. */
  readonly joinsFront?: boolean;
  /** The inherited socket of the master's own API. Without it, the master binds the address itself. */
  readonly apiFd?: number;
  /** Where the dashboard is; absent: none, or an older parent process. */
  readonly dashboard?: string;
  /** Its open socket, inherited. */
  readonly dashboardFd?: number;
  /** Where the control channel listens; none without. */
  readonly controlSocket?: string;
  /** A service manager starts the process again when it ends. Such a master saves backups by default. */
  readonly service?: ServiceCommand;
  /** The process ends when its parent does. */
  readonly attached?: boolean;
  readonly logFormat?: "json" | "text";
  readonly logLevel?: "debug" | "info" | "warn" | "error";
}

export type ServiceCommand = "serve" | "master";

/** The settings of all components except the store and the apiserver. A cluster that is restored elsewhere keeps them. */
export function componentSettings(spec: ClusterSpec): Partial<ClusterSpec> {
  const keys: readonly string[] = COMPONENTS.filter(({ name }) => name !== "store" && name !== "apiserver").flatMap((c) => c.config);
  return Object.fromEntries(Object.entries(spec).filter(([key]) => keys.includes(key)));
}

/** The roles that a cluster's masters have. */
export const deriveRoles = ({ masters, loops = [] }: ClusterSpec): readonly Role[] =>
  masters.every((m) => m.apiUrl !== undefined) ? ["store", "apiserver", ...loops] : ["store"];
