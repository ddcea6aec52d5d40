import type { AutoCompaction } from "../../store/etcd/member/index.ts";
import { AUTO_COMPACTION, compactionOf } from "./compaction.ts";
import * as flag from "./flag-forms.ts";
import { defaultsOf, type EtcdFlag, type FlagForm, key, type Settings, section } from "./key.ts";
import * as value from "./values.ts";

// These are the rows of `spec.store`. keys.ts has the other keys, and describes what is generated from a row.

export const etcd = <T>(name: string, form: FlagForm<T>, more: Omit<EtcdFlag<T>, "names" | "form"> = {}): EtcdFlag<T> => ({
  names: [name],
  form,
  ...more,
});
/** A flag that older releases of etcd call experimental. */
export const onceExperimental = <T>(name: string, form: FlagForm<T>): EtcdFlag<T> => ({ names: [name, `experimental-${name}`], form });

/** Every key but `earlySuspicion` has a default here. The member's own are the same (test/cluster/config.test.ts): to know them from there
 *  would load a store into programs that only start processes. */
export const STORE = {
  token: key({
    type: value.text,
    default: "trimast",
    about: "part of the cluster's identity",
    etcd: etcd("initial-cluster-token", flag.text, { default: "etcd-cluster" }),
  }),
  heartbeatMs: key({
    key: "heartbeat",
    type: value.duration,
    default: "200ms",
    about: "time between a leader's heartbeats; at most a fifth of the election timeout",
    etcd: etcd("heartbeat-interval", flag.milliseconds, { default: "100" }),
  }),
  electionMs: key({
    key: "electionTimeout",
    type: value.duration,
    default: "1s",
    about: "silence after which a follower campaigns; at least 5 heartbeats",
    etcd: etcd("election-timeout", flag.milliseconds),
  }),
  earlySuspicion: key({
    type: value.boolean,
    assumed: true,
    about:
      "followers replace a frozen or cut-off leader before the election timeout. It is off by default in `trimast run` and `trimast etcd`, " +
      "and if heartbeat, electionTimeout or leaseReads is set",
    etcd: etcd("early-suspicion", flag.boolean, { default: "false" }),
  }),
  keepEntries: key({
    key: "snapshotCatchupEntries",
    type: value.integer({ minimum: 1 }),
    default: 5_000,
    about: "log entries kept for late followers; a leader with a large store keeps more while one is behind",
    etcd: onceExperimental("snapshot-catchup-entries", flag.number),
  }),
  quotaBytes: key({
    key: "quota",
    type: value.bytes,
    default: "2Gi",
    about: "live and historical bytes before writes are refused",
    etcd: etcd("quota-backend-bytes", flag.quota),
  }),
  requestBytesMax: key({
    key: "maxRequest",
    type: value.requestBytes,
    default: 1_572_864,
    about: "largest client request, at most 64Mi",
    etcd: etcd("max-request-bytes", flag.number),
  }),
  txnOpsMax: key({
    key: "maxTxnOps",
    type: value.integer({ minimum: 1 }),
    default: 128,
    about: "maximum number of operations in a transaction",
    etcd: etcd("max-txn-ops", flag.number),
  }),
  learnersMax: key({
    key: "maxLearners",
    type: value.integer({ minimum: 0 }),
    default: 1,
    about: "maximum number of learners (non-voting members) that clients of the store may add",
    etcd: onceExperimental("max-learners", flag.number),
  }),
  strictReconfigCheck: key({
    type: value.boolean,
    default: true,
    about: "refuse membership changes that could lose the quorum",
    etcd: etcd("strict-reconfig-check", flag.boolean),
  }),
  leaseReads: key({
    type: value.boolean,
    default: false,
    about: "reads from the leader's lease: faster, unsafe under clock drift",
  }),
  progressNotifyMs: key({
    key: "watchProgressNotify",
    type: value.duration,
    default: "10m",
    about: "time between progress notifications to idle watchers",
    etcd: onceExperimental("watch-progress-notify-interval", flag.duration),
  }),
  autoCompaction: key<AutoCompaction>({
    type: section(AUTO_COMPACTION, compactionOf),
    absent: { kind: "off" },
    about: "automatic compaction of old revisions",
    defaultNote: "off",
  }),
  /** This check adds to the checksums on disk and the comparison of the newest records, which are always on. */
  corruptCheckMs: key({
    key: "corruptCheck",
    type: value.duration,
    default: "0s",
    about: "time between comparisons of all data; a member that differs raises the alarm CORRUPT. 0s: only the newest records are compared",
    etcd: onceExperimental("corrupt-check-time", flag.duration),
  }),
  initialCorruptCheck: key({
    type: value.boolean,
    default: false,
    about: "a master that starts compares its data with the others' and does not serve if they differ",
    etcd: etcd("experimental-initial-corrupt-check", flag.boolean),
  }),
  /** The value has the syntax of etcd's --auth-token. */
  authToken: key({
    type: value.text,
    default: "simple",
    about: "simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m (also PS, ES, HS and EdDSA)",
    etcd: etcd("auth-token", flag.text),
  }),
  authTokenTtlMs: key({
    key: "authTokenTtl",
    type: value.duration,
    default: "5m",
    about: "how long a simple token lives after its last use",
    etcd: etcd("auth-token-ttl", flag.seconds),
  }),
  bcryptCost: key({
    type: value.integer({ minimum: 4, maximum: 31 }),
    default: 10,
    about: "cost of hashing a password: one more doubles the time, also of a guess",
    etcd: etcd("bcrypt-cost", flag.number),
  }),
};
type AllOfStore = Settings<typeof STORE>;
/** A cluster.json that an earlier release stored may lack these. */
type Added = "corruptCheckMs" | "initialCorruptCheck" | "earlySuspicion";
export type StoreSettings = Omit<AllOfStore, Added> & Partial<Pick<AllOfStore, Added>>;
const { earlySuspicion: _dependsOnTiming, ...WITH_DEFAULTS } = STORE;
export const DEFAULT_STORE: Omit<AllOfStore, "earlySuspicion"> = defaultsOf(WITH_DEFAULTS);

/** A changed timing turns the default off, also in settings that an earlier release has stored. */
export const usesEarlySuspicion = ({ earlySuspicion, heartbeatMs, electionMs, leaseReads }: StoreSettings): boolean =>
  earlySuspicion ?? (heartbeatMs === DEFAULT_STORE.heartbeatMs && electionMs === DEFAULT_STORE.electionMs && !leaseReads);
