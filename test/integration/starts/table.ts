import { describe, test } from "vitest";

export const WAYS = ["up", "master", "init", "etcd", "kube-apiserver", "apiserver", "kv", "startCluster"] as const;
export type Way = (typeof WAYS)[number];

/**
 * What every way to start promises. A way that is listed under a promise is exempt for the reason given; every other one needs a proof in
 * the file of that promise.
 */
export const PROMISES = {
  // settings.test.ts
  "a setting has its effect, or is refused": {},

  // settings.test.ts
  "a setting that is taken out is gone": {},

  // failed-start.test.ts
  "a failed start leaves nothing open": {},

  // rolling-restart.test.ts
  "a rolling restart keeps the quorum": {
    etcd: "it has a member's directory alone, which `restart` does not take: its operator restarts it, as with etcd",
    "kube-apiserver": "it is no member of a quorum",
    apiserver: "it is no member of a quorum",
    kv: "its members run inside other programs, which no command restarts",
    startCluster: "it has no rolling restart: a test kills and starts masters as it likes",
  },

  // advice.test.ts
  "each fix, run as printed, does no harm": {
    startCluster: "It has no data directory, and its errors name options, not commands.",
  },
} as const satisfies Record<string, Partial<Record<Way, string>>>;

/** One row of the table. A proof declares the tests of its cell. A cell with neither a proof nor a reason fails, and so does one with both. */
export function prove(promise: keyof typeof PROMISES, proofs: Partial<Record<Way, () => void>>): void {
  const reasons: Partial<Record<Way, string>> = PROMISES[promise];
  describe(promise, () => {
    test("every way to start has a proof or a reason", ({ expect }) =>
      expect(WAYS.filter((way) => (proofs[way] === undefined) === (reasons[way] === undefined))).toEqual([]));
    for (const [way, proof] of Object.entries(proofs)) describe(way, proof);
  });
}
