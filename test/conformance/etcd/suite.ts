import { afterAll, beforeAll, describe, test } from "vitest";
import { underOneLeader } from "../../kit/leaders.ts";
import { AUTH_CASES } from "./auth.ts";
import { type Ability, compareVersions, type EtcdCase } from "./case.ts";
import { CLUSTER_CASES } from "./cluster.ts";
import { COMPACTION_CASES } from "./compaction.ts";
import { KV_CASES } from "./kv.ts";
import { LEASE_CASES } from "./lease.ts";
import { MAINTENANCE_CASES } from "./maintenance.ts";
import { RANGE_CASES } from "./range.ts";
import { RANGE_STREAM_CASES } from "./range-stream.ts";
import { type Store, Subject } from "./subject.ts";
import { TXN_CASES } from "./txn.ts";
import { WATCH_CASES } from "./watch.ts";

export const TOPICS: Readonly<Record<string, readonly EtcdCase[]>> = {
  "puts and deletes": KV_CASES,
  ranges: RANGE_CASES,
  "range streams": RANGE_STREAM_CASES,
  transactions: TXN_CASES,
  compaction: COMPACTION_CASES,
  watches: WATCH_CASES,
  leases: LEASE_CASES,
  members: CLUSTER_CASES,
  maintenance: MAINTENANCE_CASES,
  // Last: what it switches on is the whole store's.
  auth: AUTH_CASES,
};

export const EVERYTHING: readonly Ability[] = ["time", "cluster", "maintenance", "limits", "headers"];

async function tell(c: EtcdCase, subject: Subject): Promise<void> {
  try {
    await c.run(subject);
  } finally {
    await subject.release();
  }
}
const termOf = (store: Store): Promise<number | undefined> =>
  store.api.status({ deadlineMonotonicMs: performance.now() + 10_000 }).then(
    (s) => s.raftTerm,
    () => undefined,
  );

/** What every EtcdApi promises, in sentences; one store for all of them, a key space each. A case that is younger than the store is
 *  skipped; one that needs an ability that the store does not claim is left out. */
export function etcdConformance(name: string, open: () => Promise<Store>, abilities: readonly Ability[] = EVERYTHING): void {
  describe(`etcd: ${name}`, () => {
    const run = `conformance/${Date.now().toString(36)}`;
    let store: Store | undefined;
    let cases = 0;
    beforeAll(async () => {
      store = await open();
    });
    afterAll(async () => {
      await store?.close();
    });
    const isAble = ({ needs = [] }: { readonly needs?: readonly Ability[] }): boolean => needs.every((need) => abilities.includes(need));
    for (const [topic, all] of Object.entries(TOPICS).filter(([, cases]) => cases.some(isAble))) {
      describe(topic, () => {
        for (const c of all.filter(isAble)) {
          test(c.title, async (context) => {
            if (store === undefined) throw new Error("no store");
            context.skip(compareVersions(store.version, c.since) < 0, `holds since etcd ${c.since}`);
            const at = store;
            await underOneLeader(
              () => termOf(at),
              () => tell(c, new Subject(at, `${run}/${String(cases++).padStart(4, "0")}/`)),
            );
          });
        }
      });
    }
  });
}
