import { DEFAULT_STORE } from "../../src/cluster/settings/index.ts";
import { clusterId, type LeaseId, latin1 } from "../../src/lib/base/index.ts";
import { createMemoryBackend } from "../../src/store/backend/index.ts";
import type { Member, WatchEvent } from "../../src/store/etcd/api/index.ts";
import { AuthState } from "../../src/store/etcd/auth/index.ts";
import { applyEntriesOffline, type State } from "../../src/store/etcd/member/applier.ts";
import { ClusterMembers } from "../../src/store/etcd/member/index.ts";
import { localLimits } from "../../src/store/etcd/member/membership/cluster-limits.ts";
import { BOOTSTRAP_SNAPSHOT } from "../../src/store/etcd/member/start/startup-plan.ts";
import { createMvcc } from "../../src/store/mvcc/index.ts";
import type { Entry } from "../../src/store/raft/types.ts";
import { Violation } from "./record.ts";

/** What a client did and heard. Times are the world's. An operation without an answer may or may not have happened. */
export type Operation =
  | { readonly kind: "write"; readonly value: string; readonly startMs: number; endMs: number; revision: number | undefined }
  | { readonly kind: "read"; readonly key: string; readonly startMs: number; endMs: number; revision: number; value: string | undefined };

export interface WatchLog {
  readonly prefix: string;
  readonly from: number;
  /** Key, revision and value ("" for a delete), in the order heard. */
  readonly heard: { readonly revision: number; readonly key: string; readonly value: string; readonly type: string }[];
  /** Everything up to this revision was heard, says a progress answer or the last event. */
  upTo: number;
}

interface Change {
  readonly revision: number;
  readonly key: string;
  readonly value: string;
  readonly type: "put" | "delete";
}

/** The committed log replayed: what happened, revision by revision. */
export class Truth {
  readonly changes: Change[] = [];
  /** The index of the entry that ended each lease. */
  readonly revocations = new Map<LeaseId, number>();
  /** The index of the entry that made each revision. */
  readonly indexes = new Map<number, number>();
  readonly #state: State;
  readonly #byKey = new Map<string, Change[]>();
  readonly #byValue = new Map<string, Change[]>();

  constructor(log: readonly Entry[], founders: readonly Member[]) {
    const space = createMemoryBackend();
    // Until the log sets limits, a cluster goes by flags, which are the defaults then.
    const minLeaseTtlSeconds = localLimits(DEFAULT_STORE).leaseTtlMinSeconds;
    const mvcc = createMvcc({ space, quotaBytes: 0, fragmentBytesMax: 1 << 30, txnOpsMax: 128, minLeaseTtlSeconds });
    const members = new ClusterMembers(clusterId(0xc1n), founders);
    this.#state = {
      mvcc,
      auth: new AuthState(space),
      members,
      appliedIndex: BOOTSTRAP_SNAPSHOT.index,
      appliedTerm: BOOTSTRAP_SNAPSHOT.term,
    };
    const stream = mvcc.watches.open({ deliver: (r) => this.changes.push(...r.events.map(changeOf)) });
    const all = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
    stream.create({ ...all, startRevision: 0, progressNotify: false, filters: [], prevKv: false, watchId: 0n, fragment: false });
    for (const entry of log) {
      applyEntriesOffline(this.#state, [entry]);
      mvcc.watches.catchUp(10_000);
      if (!this.indexes.has(mvcc.revision())) this.indexes.set(mvcc.revision(), entry.index);
      for (const { kind, id } of mvcc.takeLeaseChanges()) if (kind === "revoked") this.revocations.set(id, entry.index);
    }
    for (const c of this.changes) {
      push(this.#byKey, c.key, c);
      if (c.type === "put") push(this.#byValue, c.value, c);
    }
  }

  at(key: string, revision: number): string | undefined {
    const last = (this.#byKey.get(key) ?? []).filter((c) => c.revision <= revision).at(-1);
    return last === undefined || last.type === "delete" ? undefined : last.value;
  }

  /** Linearizability with a known order: revisions are the order, so real time must agree with it and reads with the state. */
  check(operations: readonly Operation[]): void {
    for (const op of operations) if (op.kind === "write") this.#checkWrite(op);
    for (const op of operations) if (op.kind === "read") this.#checkRead(op);
    checkRealTime(operations);
  }

  #checkWrite(op: Extract<Operation, { kind: "write" }>): void {
    const found = this.#byValue.get(op.value) ?? [];
    if (found.length > 1)
      throw new Violation(`write ${op.value} happened ${found.length} times: at ${found.map((c) => c.revision).join(", ")}`);
    if (op.revision === undefined) return;
    if (found[0]?.revision !== op.revision) {
      throw new Violation(`acknowledged write ${op.value} at revision ${op.revision} is lost (found at ${found[0]?.revision})`);
    }
  }

  #checkRead(op: Extract<Operation, { kind: "read" }>): void {
    const expected = this.at(op.key, op.revision);
    if (op.value !== expected)
      throw new Violation(`read of ${op.key} at revision ${op.revision} gave ${op.value}, the log says ${expected}`);
  }

  checkState(name: string, state: State): void {
    const [has, expected] = [describe(state), describe(this.#state)];
    if (has !== expected) throw new Violation(`states differ: ${name} has ${has}; the log gives ${expected}`);
  }

  checkWatch(watch: WatchLog): void {
    const expected = this.changes.filter((c) => c.revision >= watch.from && c.revision <= watch.upTo && c.key.startsWith(watch.prefix));
    const told = (list: readonly Change[] | WatchLog["heard"]): string[] => list.map((c) => `${c.revision} ${c.type} ${c.key}=${c.value}`);
    const a = told(expected);
    const b = told(watch.heard.filter((e) => e.revision <= watch.upTo));
    const at = a.findIndex((line, i) => line !== b[i]);
    if (at >= 0 || a.length !== b.length) {
      const i = at >= 0 ? at : a.length;
      throw new Violation(`a watch of ${watch.prefix} from ${watch.from} heard "${b[i]}" where the log has "${a[i]}"`);
    }
  }
}

/** What ended before something began has no higher revision than it. */
function checkRealTime(operations: readonly Operation[]): void {
  const done = operations.filter((op): op is Operation & { revision: number } => op.revision !== undefined);
  const byEnd = [...done].sort((a, b) => a.endMs - b.endMs);
  const byStart = [...done].sort((a, b) => a.startMs - b.startMs);
  let highest = 0;
  let at = 0;
  for (const op of byStart) {
    for (; at < byEnd.length && (byEnd[at] as Operation).endMs < op.startMs; at++)
      highest = Math.max(highest, (byEnd[at] as { revision: number }).revision);
    const least = op.kind === "write" ? highest + 1 : highest;
    if (op.revision < least) {
      throw new Violation(
        `a ${op.kind} that began at ${op.startMs} ms answered revision ${op.revision}, though ${highest} was acknowledged before`,
      );
    }
  }
}

/** A step is limited in bytes too, so a large state takes several. */
function hashOf(mvcc: State["mvcc"]): number {
  const run = mvcc.beginHash(0);
  for (;;) {
    const result = run.step(Number.MAX_SAFE_INTEGER);
    if (result !== undefined) return result.hash;
  }
}

/** What no member may differ in. */
function describe({ mvcc, auth, members, appliedIndex }: State): string {
  const hash = hashOf(mvcc);
  const leases = mvcc.leases().map((lease) => `${lease.id}/${lease.ttl}/${lease.remainingTtl}`);
  const names = members.list().map((m) => `${m.id}${m.isLearner ? " (learner)" : ""}`);
  const store = `revision ${mvcc.revision()} hash ${hash} size ${mvcc.sizeBytes()} alarms ${mvcc.alarms().length} leases ${leases.sort()}`;
  return `index ${appliedIndex} ${store} auth ${auth.enabled} ${auth.revision} members ${names}`;
}

export function changeOf(event: WatchEvent): Change {
  return {
    revision: event.kv.modRevision,
    key: latin1(event.kv.key),
    value: event.type === "put" ? latin1(event.kv.value) : "",
    type: event.type,
  };
}

function push<K, V>(map: Map<K, V[]>, key: K, value: V): void {
  const list = map.get(key);
  if (list) list.push(value);
  else map.set(key, [value]);
}
