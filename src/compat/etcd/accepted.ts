import type { FlagKind } from "../../cluster/settings/index.ts";

/** A flag that etcd has and this store needs no setting for. */
export interface Accepted {
  readonly kind: FlagKind;
  /** What the log says when it is set: what happens here instead. */
  readonly means: string;
}

/** The same flags as releases before 3.6 name them. */
const EARLIER = "experimental-";
const rows = (kind: FlagKind, means: string, ...names: readonly string[]): Readonly<Record<string, Accepted>> =>
  Object.fromEntries(names.map((name) => [name, { kind, means }]));
/** With its earlier name. */
const both = (kind: FlagKind, means: string, ...names: readonly string[]): Readonly<Record<string, Accepted>> =>
  rows(kind, means, ...names.flatMap((name) => [name, `${EARLIER}${name}`]));

const CHECKPOINTS = "the store is written in checkpoints of its own";
const COMPACTION = "compaction works in small steps between requests";
const NO_TRACES = "no traces are sent";
const NO_V2 = "the API of etcd 2 is not there";
const NO_PROFILES = 'there are no profiles over HTTP; node --cpu-prof "$(command -v trimast)" etcd writes one at the end';
const IN_STEPS = "defragmentation holds up no requests";

/**
 * Flags for mechanisms that this store does not have or has always on, so that scripts and units made for etcd run unchanged. Nothing that
 * protects data or restricts access stands here: such a flag is carried out, or refused.
 */
export const ACCEPTED: Readonly<Record<string, Accepted>> = {
  ...rows("duration", CHECKPOINTS, "backend-batch-interval"),
  ...rows("number", CHECKPOINTS, "backend-batch-limit", "snapshot-count", "max-snapshots", "max-wals"),
  ...both("string", CHECKPOINTS, "backend-bbolt-freelist-type"),
  ...both("number", "Skipping defragmentation: space is given back while the member runs", "bootstrap-defrag-threshold-megabytes"),
  ...both("number", COMPACTION, "compaction-batch-limit"),
  ...both("duration", COMPACTION, "compaction-sleep-interval"),
  ...both("bool", IN_STEPS, "stop-grpc-service-on-defrag"),
  ...both("bool", "memory is not locked; turn swap off for the same effect", "memory-mlock"),
  ...rows("bool", "writes are synced all the same", "unsafe-no-fsync"),
  ...rows("bool", "members always ask before they campaign", "pre-vote"),
  ...rows("bool", "the first election does not wait", "initial-election-tick-advance"),
  ...both("bool", "the time that is left of long leases always survives a change of leader", "enable-lease-checkpoint"),
  ...both("bool", "the time that is left of long leases always survives a change of leader", "enable-lease-checkpoint-persist"),
  ...both("bool", "reads of a transaction need no buffer", "txn-mode-write-with-shared-buffer"),
  ...both("duration", "the version of the cluster is looked at when members change", "downgrade-check-time"),
  ...both("duration", "--warning-unary-request-duration covers it: the time of the whole request", "warning-apply-duration"),
  ...rows("duration", "links between members find out by heartbeats", "raft-read-timeout", "raft-write-timeout"),
  ...rows("bool", "addresses are taken over from a process that ended in any case", "socket-reuse-address"),
  ...rows("bool", "a port has one owner", "socket-reuse-port"),
  ...rows("string", "all metrics are always there", "metrics"),
  ...rows("string", "the log has one form", "logger"),
  ...rows("string", "use --log-level", "log-package-levels"),
  ...rows("bool", NO_PROFILES, "enable-pprof"),
  ...both("bool", NO_TRACES, "enable-distributed-tracing"),
  ...both("string", NO_TRACES, "distributed-tracing-address", "distributed-tracing-service-name", "distributed-tracing-instance-id"),
  ...both("number", NO_TRACES, "distributed-tracing-sampling-rate"),
  ...rows("bool", NO_V2, "enable-v2"),
  ...rows("string", NO_V2, "experimental-enable-v2v3", "v2-deprecation", "discovery-fallback", "discovery-proxy"),
  ...rows(
    "number",
    NO_V2,
    "proxy-dial-timeout",
    "proxy-failure-wait",
    "proxy-read-timeout",
    "proxy-refresh-interval",
    "proxy-write-timeout",
  ),
  ...rows("bool", "members of several releases understand each other", "next-cluster-version-compatible"),
};

/** etcd ignores these flags of its first releases, with or without a value. `--config` is not among them, because its file may name peers. */
export const OBSOLETE: ReadonlySet<string> = new Set([
  ...["cluster-active-size", "cluster-remove-delay", "cluster-sync-interval", "force", "max-result-buffer", "max-retry-attempts"],
  ...["peer-heartbeat-interval", "peer-election-timeout", "retry-interval", "snapshot", "v", "vv"],
]);

/** A first start refuses these flags, unless they have the listed value, which turns them off. */
export const REFUSED: Readonly<Record<string, { readonly harmless: string; readonly why: string; readonly fix: string }>> = {
  discovery: {
    harmless: "",
    why: "the discovery service of etcd 2 is not asked",
    fix: "--discovery-token and --discovery-endpoints of an etcd 3, --discovery-srv, or --initial-cluster",
  },
  proxy: { harmless: "off", why: "the proxy of etcd 2 is not there", fix: "trimast etcd gateway, or trimast etcd grpc-proxy" },
};
