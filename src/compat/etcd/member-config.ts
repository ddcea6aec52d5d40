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
} from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import type { Log } from "../../lib/host/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { REFUSED } from "./accepted.ts";
import { withFeatureGates } from "./feature-gates.ts";
import { type EtcdSettings, isTrue, readFlags } from "./flags.ts";
import { advertisedPeerUrls, DEFAULT_PEER, listInitialMasters, nameOf, type StartContext } from "./initial-cluster.ts";
import { checkCertificates, tlsOf, warnOfUncheckedCertificates } from "./tls.ts";
import { parseUrls } from "./urls.ts";

/** The configuration of one member, derived from etcd's flags and environment variables. */
export interface EtcdMemberConfig {
  readonly cluster: ClusterSpec;
  readonly name: string;
  readonly dataDir: string;
  readonly initialState: "new" | "existing";
  readonly forceNewCluster: boolean;
  readonly waitsForFormerPeers?: boolean;
  /** If set, the member serves clients only after authentication is enabled. */
  readonly rootPassword?: string | undefined;
}

export const DEFAULT_CLIENT = "http://localhost:2379";
export const dataDirOf = (settings: EtcdSettings): string => settings.get("data-dir") || `${nameOf(settings)}.etcd`;

export function buildMemberConfig(flags: EtcdSettings, context: StartContext): EtcdMemberConfig {
  throwIfRefused(flags, context);
  const settings = withFeatureGates(flags);
  const text = (name: string, otherwise: string): string => settings.get(name) || otherwise;
  const name = nameOf(settings);
  const listenClient = parseUrls("listen-client-urls", text("listen-client-urls", DEFAULT_CLIENT));
  if (settings.has("listen-client-urls") && !settings.has("advertise-client-urls")) {
    throw new OperationError("wrongValue", "--advertise-client-urls is required when --listen-client-urls is set explicitly", {
      fix: `--advertise-client-urls ${listenClient.join()}`,
    });
  }
  const advertisePeer = advertisedPeerUrls(settings);
  const tls = tlsOf(settings);
  const mine: MasterSpec = {
    name,
    clientUrls: listenClient,
    advertiseClientUrls: parseUrls("advertise-client-urls", text("advertise-client-urls", DEFAULT_CLIENT)),
    peerUrls: parseUrls("listen-peer-urls", text("listen-peer-urls", DEFAULT_PEER)),
    advertisePeerUrls: advertisePeer,
    ...(settings.get("listen-client-http-urls")
      ? { httpUrls: parseUrls("listen-client-http-urls", text("listen-client-http-urls", "")) }
      : {}),
    ...(settings.get("listen-metrics-urls") ? { metricsUrls: parseUrls("listen-metrics-urls", text("listen-metrics-urls", "")) } : {}),
    ...(tls === undefined ? {} : { tls }),
    // As etcd: programs of other users, such as a database's agent, find their store on loopback.
    serving: { allowedUsers: ["*"], ...servingOf(settings) },
  };
  checkCertificates(mine);
  warnOfUncheckedCertificates(settings, mine, context.log);
  const masters = listInitialMasters(settings, mine, context);
  const state = text("initial-cluster-state", "new");
  if (state !== "new" && state !== "existing")
    throw new OperationError("wrongValue", `invalid value "${state}" for --initial-cluster-state: new or existing`, {
      fix: `--initial-cluster-state ${state.toLowerCase().startsWith("n") ? "new" : "existing"}`,
    });
  return {
    cluster: { name: "etcd", masters, store: storeOf(settings, context.log) },
    name,
    dataDir: dataDirOf(settings),
    initialState: state,
    forceNewCluster: isTrue(settings.get("force-new-cluster")),
  };
}

function throwIfRefused(settings: EtcdSettings, { hasData, log }: StartContext): void {
  for (const [name, { harmless, why, fix }] of Object.entries(REFUSED)) {
    if ((settings.get(name) || harmless) === harmless) continue;
    if (!hasData) throw new OperationError("etcdFlagUnsupported", `flag --${name} is not supported: ${why}`, { fix });
    log.warn("the setting is ignored, because the member has data", { flag: `--${name}` });
  }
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
function storeOf(settings: EtcdSettings, log: Log): StoreSettings {
  const given: StoreSettings = { ...DEFAULT_STORE, ...readFlags(STORE, settings), autoCompaction: autoCompactionOf(settings, log) };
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

function autoCompactionOf(settings: EtcdSettings, log: Log): StoreSettings["autoCompaction"] {
  const values = readFlags(AUTO_COMPACTION, settings);
  const mode = values.mode || "periodic";
  const retention = values.retention || "0";
  if (mode !== "periodic" && mode !== "revision")
    throw new OperationError("wrongValue", `unknown auto-compaction-mode "${mode}"`, { fix: "--auto-compaction-mode periodic" });
  if (mode === "revision") {
    const nanoseconds = /^\d+$/.test(retention) ? Number.NaN : Math.round(parseGoDuration(retention) * 1e6);
    if (nanoseconds >= 0) {
      log.warn("the retention is a duration, but the mode is revision: as in etcd, one revision is kept per nanosecond", { retention });
      return nanoseconds === 0 ? { kind: "off" } : { kind: "revision", retention: nanoseconds };
    }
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
