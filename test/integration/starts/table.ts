import { describe, test } from "vitest";

export const WAYS = ["up", "master", "init", "etcd", "kube-apiserver", "apiserver", "kv", "startCluster"] as const;
export type Way = (typeof WAYS)[number];

/**
 * The guarantees that hold however Trimast is started. A way to start that is listed under a guarantee is exempt for the reason given.
 * Every other way needs a test in the file named above the guarantee.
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

/** Declares the tests of one guarantee, and a test that each way to start has either tests or an exemption, but not both. */
export function prove(promise: keyof typeof PROMISES, proofs: Partial<Record<Way, () => void>>): void {
  const reasons: Partial<Record<Way, string>> = PROMISES[promise];
  describe(promise, () => {
    test("every way to start has a proof or a reason", ({ expect }) =>
      expect(WAYS.filter((way) => (proofs[way] === undefined) === (reasons[way] === undefined))).toEqual([]));
    for (const [way, proof] of Object.entries(proofs)) describe(way, proof);
  });
}
