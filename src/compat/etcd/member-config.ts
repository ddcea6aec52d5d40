import {
  AUTO_COMPACTION,
  type ClusterSpec,
  DEFAULT_STORE,
  type MasterSpec,
  parseGoDuration,
  SERVING,
  type ServingSettings,
  STORE,
  type StoreSettings,
} from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import { OperationError } from "../../operations/base/index.js";
import { withFeatureGates } from "./feature-gates.js";
import { type EtcdSettings, isTrue, readFlags } from "./flags.js";
import { checkCertificates, tlsOf } from "./tls.js";

/** The configuration of one member, derived from etcd's flags and environment variables. */
export interface EtcdMemberConfig {
  readonly cluster: ClusterSpec;
  readonly name: string;
  readonly dataDir: string;
  readonly initialState: "new" | "existing";
  readonly forceNewCluster: boolean;
}

const DEFAULT_CLIENT = "http://localhost:2379";
export const DEFAULT_PEER = "http://localhost:2380";
export const nameOf = (settings: EtcdSettings): string => settings.get("name") || "default";
export const dataDirOf = (settings: EtcdSettings): string => settings.get("data-dir") || `${nameOf(settings)}.etcd`;

export function buildMemberConfig(flags: EtcdSettings): EtcdMemberConfig {
  const settings = withFeatureGates(flags);
  const text = (name: string, otherwise: string): string => settings.get(name) || otherwise;
  const name = nameOf(settings);
  const listenClient = urls("listen-client-urls", text("listen-client-urls", DEFAULT_CLIENT));
  if (settings.has("listen-client-urls") && !settings.has("advertise-client-urls")) {
    throw new OperationError("wrongValue", "--advertise-client-urls is required when --listen-client-urls is set explicitly", {
      fix: `--advertise-client-urls ${listenClient.join()}`,
    });
  }
  const advertisePeer = urls("initial-advertise-peer-urls", text("initial-advertise-peer-urls", DEFAULT_PEER));
  const tls = tlsOf(settings);
  const mine: MasterSpec = {
    name,
    clientUrls: listenClient,
    advertiseClientUrls: urls("advertise-client-urls", text("advertise-client-urls", DEFAULT_CLIENT)),
    peerUrls: urls("listen-peer-urls", text("listen-peer-urls", DEFAULT_PEER)),
    advertisePeerUrls: advertisePeer,
    ...(settings.get("listen-client-http-urls") ? { httpUrls: urls("listen-client-http-urls", text("listen-client-http-urls", "")) } : {}),
    ...(settings.get("listen-metrics-urls") ? { metricsUrls: urls("listen-metrics-urls", text("listen-metrics-urls", "")) } : {}),
    ...(tls === undefined ? {} : { tls }),
    // As etcd: programs of other users, such as a database's agent, find their store on loopback.
    serving: { allowedUsers: ["*"], ...servingOf(settings) },
  };
  checkCertificates(mine);
  const masters = initialCluster(text("initial-cluster", advertisePeer.map((u) => `${name}=${u}`).join()), mine);
  const state = text("initial-cluster-state", "new");
  if (state !== "new" && state !== "existing")
    throw new OperationError("wrongValue", `invalid value "${state}" for --initial-cluster-state: new or existing`);
  return {
    cluster: { name: "etcd", masters, store: storeOf(settings) },
    name,
    dataDir: dataDirOf(settings),
    initialState: state,
    forceNewCluster: isTrue(settings.get("force-new-cluster")),
  };
}

function urls(flag: string, list: string): readonly string[] {
  const items = list.split(",").map((url) => url.trim());
  return items.map((url) => {
    if (/^unixs?:\/\/./.test(url)) return url;
    if (!/^https?:\/\/(\[[0-9a-fA-F:]+\]|[\w.-]+):\d{1,5}\/?$/.test(url)) {
      const why =
        /^\w+:\/\//.test(url) && !/^https?:/.test(url) ? "URL scheme must be http, https, unix, or unixs" : "URL must be http://host:port";
      throw new OperationError("wrongValue", `invalid value "${list}" for flag --${flag}: ${why}`, {
        fix: `--${flag} http://127.0.0.1:2379`,
      });
    }
    return url.replace(/\/$/, "");
  });
}

/** `m1=http://a:2380,m2=http://b:2380`; a name may come more than once. */
function initialCluster(list: string, mine: MasterSpec): readonly MasterSpec[] {
  const peers = new Map<string, string[]>();
  for (const part of list.split(",")) {
    const at = part.indexOf("=");
    if (at <= 0)
      throw new OperationError("wrongValue", `invalid value "${list}" for flag --initial-cluster: write name=url,name=url`, {
        fix: "--initial-cluster m1=http://127.0.0.1:2380",
      });
    const name = part.slice(0, at).trim();
    peers.set(name, [...(peers.get(name) ?? []), ...urls("initial-cluster", part.slice(at + 1).trim())]);
  }
  const own = peers.get(mine.name);
  if (!own)
    throw new OperationError("wrongValue", `couldn't find local name "${mine.name}" in the initial cluster configuration`, {
      fix: `--initial-cluster ${mine.name}=${mine.advertisePeerUrls[0]}`,
    });
  if (own.toSorted().join() !== mine.advertisePeerUrls.toSorted().join()) {
    throw new OperationError(
      "wrongValue",
      `--initial-cluster has ${mine.name}=${own.join()} but --initial-advertise-peer-urls is ${mine.advertisePeerUrls.join()}`,
      { fix: `--initial-advertise-peer-urls ${own.join()}` },
    );
  }
  return [...peers].map(([name, peerUrls]) =>
    name === mine.name ? mine : { name, clientUrls: [], advertiseClientUrls: [], peerUrls, advertisePeerUrls: peerUrls },
  );
}

/** Keep-alive of clients' connections, and which clients are accepted. */
export function servingOf(settings: EtcdSettings): ServingSettings {
  const ms = (flag: string): number | undefined => {
    const value = settings.get(flag);
    return value === undefined ? undefined : parseGoDuration(value);
  };
  const connections = {
    streamsMax: settings.has("max-concurrent-streams") ? Number(settings.get("max-concurrent-streams")) : undefined,
    keepAliveMinTimeMs: ms("grpc-keepalive-min-time"),
    keepAliveIntervalMs: ms("grpc-keepalive-interval"),
    keepAliveTimeoutMs: ms("grpc-keepalive-timeout"),
    slowRequestMs: ms("warning-unary-request-duration") ?? ms("experimental-warning-unary-request-duration"),
  };
  const jsonGateway = settings.has("enable-grpc-gateway") ? isTrue(settings.get("enable-grpc-gateway")) : undefined;
  return {
    ...omitUndefined({ ...connections, jsonGateway }),
    ...readFlags(SERVING, settings),
  };
}

const ELECTION_MS_MAX = 50_000;
function storeOf(settings: EtcdSettings): StoreSettings {
  const given: StoreSettings = { ...DEFAULT_STORE, ...readFlags(STORE, settings), autoCompaction: autoCompactionOf(settings) };
  const store = { ...given, corruptCheckMs: given.corruptCheckMs || compactHashCheckMs(settings) };
  const { heartbeatMs, electionMs } = store;
  if (electionMs < 5 * heartbeatMs) {
    throw new OperationError(
      "wrongValue",
      `--election-timeout[${electionMs}ms] should be at least as 5 times as --heartbeat-interval[${heartbeatMs}ms]`,
      { fix: `--election-timeout ${heartbeatMs * 10}` },
    );
  }
  if (electionMs > ELECTION_MS_MAX)
    throw new OperationError(
      "wrongValue",
      `--election-timeout[${electionMs}ms] is too long, and should be set less than ${ELECTION_MS_MAX}ms`,
      {
        fix: "--election-timeout 1000",
      },
    );
  return store;
}

const COMPACT_HASH_CHECK = "1m";
/** etcd's other way to compare members: what they had at their last compactions. Here they are compared at a revision that all have. */
function compactHashCheckMs(settings: EtcdSettings): number {
  if (!isTrue(settings.get("experimental-compact-hash-check-enabled"))) return 0;
  const time = settings.get("compact-hash-check-time") ?? settings.get("experimental-compact-hash-check-time") ?? COMPACT_HASH_CHECK;
  const ms = parseGoDuration(time);
  if (ms > 0) return ms;
  throw new OperationError("wrongValue", `--compact-hash-check-time must be >0 (set to ${time})`, {
    fix: `--compact-hash-check-time ${COMPACT_HASH_CHECK}`,
  });
}

function autoCompactionOf(settings: EtcdSettings): StoreSettings["autoCompaction"] {
  const { mode = "periodic", retention = "0" } = readFlags(AUTO_COMPACTION, settings);
  if (mode !== "periodic" && mode !== "revision")
    throw new OperationError("wrongValue", `unknown auto-compaction-mode "${mode}"`, { fix: "--auto-compaction-mode periodic" });
  if (mode === "revision") {
    if (!/^\d+$/.test(retention))
      throw new OperationError("wrongValue", `auto-compaction-retention ${retention} is not a number of revisions`, {
        fix: "--auto-compaction-retention 1000",
      });
    return Number(retention) === 0 ? { kind: "off" } : { kind: "revision", retention: Number(retention) };
  }
  // A bare number is hours.
  const retentionMs = /^\d+$/.test(retention) ? Number(retention) * 3_600_000 : parseGoDuration(retention);
  if (!Number.isFinite(retentionMs))
    throw new OperationError("wrongValue", `error parsing auto-compaction-retention: ${retention}`, {
      fix: "--auto-compaction-retention 1h",
    });
  return retentionMs === 0 ? { kind: "off" } : { kind: "periodic", retentionMs };
}
