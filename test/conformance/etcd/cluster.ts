import { expect } from "vitest";
import { type MemberId, memberId } from "../../../src/lib/base/index.ts";
import { EtcdError } from "../../../src/store/etcd/api/index.ts";
import { RemoteError } from "../../../src/store/etcd/rpc/client/index.ts";
import { until } from "../../kit/until.ts";
import { type EtcdCase, sentence } from "./case.ts";
import { present, refused, type Subject } from "./subject.ts";

const NOBODY = memberId(0xdeadbeefn);
/** Nobody listens there, and no member has the same: the learners of these cases never come up. Below the ports that the system gives
 *  away, above those of the tests' own servers. */
const PORTS_FROM = 31_000;
const SALTS = ["learner", "second", "moved", "nobody"] as const;
const url = (s: Subject, salt: (typeof SALTS)[number]): string => {
  const hash = [...s.prefix].reduce((sum, c) => (sum * 31 + c.charCodeAt(0)) % 400, 0);
  return `http://127.0.0.1:${PORTS_FROM + hash * SALTS.length + SALTS.indexOf(salt)}`;
};
const list = async (s: Subject) => (await s.api.memberList({}, { linearizable: true })).members;
const clustered = (title: string, run: (s: Subject) => Promise<void>, since?: string): EtcdCase =>
  sentence(title, run, { needs: ["cluster"], ...(since === undefined ? {} : { since }) });

const ANSWER_MS_MAX = 8_000;
const soon = () => ({ deadlineMonotonicMs: performance.now() + ANSWER_MS_MAX });
const DEADLINE_EXCEEDED = 4;
/** Nobody can say whether it holds, and it may be said again. etcd 3.4 drops a change that reaches it before the one before it is applied,
 *  and never answers; a leader that loses its office takes unanswered proposals with it. */
const isLost = (error: unknown): boolean =>
  (error instanceof RemoteError && error.code === DEADLINE_EXCEEDED) || (error instanceof EtcdError && error.code.startsWith("timeout"));

/** Members that just met are not "healthy" before five seconds: a change waits for that. */
async function patiently<T>(change: () => Promise<T>): Promise<T> {
  const outcome = await until("the cluster is healthy", async () => {
    try {
      return { value: await change() };
    } catch (error) {
      return isLost(error) || (error instanceof EtcdError && error.code === "unhealthy") ? undefined : { error };
    }
  });
  if ("error" in outcome) throw outcome.error;
  return outcome.value;
}
/** A learner at this address; the one that is there already when its answer was lost. */
async function learnerAt(s: Subject, peerUrl: string): Promise<MemberId> {
  return patiently(async () => {
    try {
      return (await s.api.memberAdd(soon(), { peerUrls: [peerUrl], isLearner: true })).member.id;
    } catch (error) {
      if (!(error instanceof EtcdError && error.code === "peerUrlExists")) throw error;
      return present((await list(s)).find((m) => m.peerUrls.includes(peerUrl))).id;
    }
  });
}
async function withLearner(s: Subject, run: (id: MemberId, peerUrl: string) => Promise<void>): Promise<void> {
  const peerUrl = url(s, "learner");
  const id = await learnerAt(s, peerUrl);
  try {
    await run(id, peerUrl);
  } finally {
    await patiently(() => s.api.memberRemove(soon(), id)).catch(() => {});
  }
}

export const CLUSTER_CASES: readonly EtcdCase[] = [
  clustered("the members are listed with id, name, peer and client addresses", async (s) => {
    for (const m of await list(s)) {
      expect(m.id).not.toBe(0n);
      expect(m.name).not.toBe("");
      expect(m.peerUrls.length).toBeGreaterThan(0);
      expect(m.clientUrls.length).toBeGreaterThan(0);
      expect(m.isLearner).toBe(false);
    }
  }),
  clustered("the answering member is one of those listed", async (s) => {
    const { header, members } = await s.api.memberList({}, { linearizable: true });
    expect(members.map((m) => m.id)).toContain(header.memberId);
  }),
  clustered("a list of members says nothing of the revision", async (s) => {
    await s.put("a");
    expect((await s.api.memberList({}, { linearizable: true })).header.revision).toBe(0);
  }),
  clustered("the list is the same when any member may answer from what it has", async (s) => {
    const here = await s.api.memberList({}, { linearizable: false });
    expect(here.members.map((m) => m.id)).toEqual((await list(s)).map((m) => m.id));
  }),
  clustered("a learner is added, listed and removed", async (s) => {
    const before = (await list(s)).length;
    await withLearner(s, async (id, peerUrl) => {
      const learner = present((await list(s)).find((m) => m.id === id));
      expect(learner).toMatchObject({ isLearner: true, name: "", peerUrls: [peerUrl], clientUrls: [] });
    });
    expect(await list(s)).toHaveLength(before);
  }),
  clustered("one learner is all that a cluster takes at a time", async (s) => {
    await withLearner(s, async () => {
      await refused(
        "tooManyLearners",
        patiently(() => s.api.memberAdd(soon(), { peerUrls: [url(s, "second")], isLearner: true })),
      );
    });
  }),
  clustered("a learner that has nothing cannot be promoted", async (s) => {
    await withLearner(s, (id) => refused("learnerNotReady", s.api.memberPromote(soon(), id)));
  }),
  clustered("a voter cannot be promoted", async (s) => {
    const [first] = await list(s);
    await refused("notLearner", s.api.memberPromote(soon(), present(first).id));
  }),
  // etcd 3.4 makes the learner a voter by this.
  clustered(
    "a member's peer address can be changed, and it stays what it was",
    async (s) => {
      await withLearner(s, async (id) => {
        const moved = url(s, "moved");
        await patiently(() => s.api.memberUpdate(soon(), { id, peerUrls: [moved] }));
        expect(present((await list(s)).find((m) => m.id === id))).toMatchObject({ peerUrls: [moved], isLearner: true });
      });
    },
    "3.5",
  ),
  clustered("a peer address that a member has is refused", async (s) => {
    const [first] = await list(s);
    await refused(
      "peerUrlExists",
      patiently(() => s.api.memberAdd(soon(), { peerUrls: present(first).peerUrls, isLearner: true })),
    );
  }),
  clustered("peer addresses that are none are refused", async (s) => {
    for (const url of ["not an address", "http://host", "http://host:1:2", "http://host:2380/path", "ftp://host:2380"])
      await refused("memberBadUrls", s.api.memberAdd(soon(), { peerUrls: [url], isLearner: true }));
    await refused("memberBadUrls", s.api.memberAdd(soon(), { peerUrls: [], isLearner: true }));
    await refused("memberBadUrls", s.api.memberAdd(soon(), { peerUrls: ["http://no-port"], isLearner: true }));
    await refused("memberBadUrls", s.api.memberAdd(soon(), { peerUrls: ["http://127.0.0.1:1/path"], isLearner: true }));
  }),
  clustered("nobody's id cannot be removed, updated or promoted", async (s) => {
    for (const change of [
      () => s.api.memberRemove(soon(), NOBODY),
      () => s.api.memberUpdate(soon(), { id: NOBODY, peerUrls: [url(s, "nobody")] }),
      () => s.api.memberPromote(soon(), NOBODY),
    ])
      await refused("memberNotFound", patiently<unknown>(change));
  }),
  clustered("an id that was removed stays removed", async (s) => {
    const ids: MemberId[] = [];
    await withLearner(s, async (id) => void ids.push(id));
    await refused(
      "memberNotFound",
      patiently(() => s.api.memberRemove(soon(), present(ids[0]))),
    );
  }),
];
